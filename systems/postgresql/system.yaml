# PostgreSQL with streaming replication, and Patroni for failover. Patroni promotes a standby when the primary's lease in etcd expires.
# `--set synchronous=false` loses acknowledged writes at a failover. `--set "isolation=repeatable read"` allows write skew.
version: 1
name: postgresql
options:
  synchronous: ["true", "false"]
  isolation: [serializable, repeatable read]       # of transactions; registers are single statements
  bin: /usr/lib/postgresql/*/bin                   # a folder, or a pattern of which the newest version is used
  wal_segment: 16                                  # MiB
  checkpoint_timeout: 5min
lists:
  members: {each: "{{name}}=http://{{host}}:2380", between: ","}
  etcds: {each: "{{host}}:2379", between: ","}
needs:
  "ls {{bin}}/postgres": apt-get install postgresql
  etcd: apt-get install etcd-server
  /usr/bin/python3 -c "import patroni, etcd": apt-get install patroni python3-etcd
  /usr/bin/python3 -c "import psycopg2": apt-get install python3-psycopg2
node:
  user: postgres                                   # it refuses to run as root
  files:
    # Patroni 3.0 exits if etcd is out of reach while it starts, and relies on systemd to start it again.
    # This script restarts it in that one case, so that any other exit still counts as a crash.
    "{{data}}/start_patroni.py": |
      import os, sys, traceback
      import etcd
      from patroni.__main__ import main
      if __name__ == "__main__":
          try:
              main()
          except etcd.EtcdConnectionFailed:
              if "in get_dcs" not in traceback.format_exc():
                  raise
              traceback.print_exc()
              os.execv(sys.executable, [sys.executable, *sys.argv])
    "{{data}}/patroni.yaml": |
      scope: ordeal
      name: {{name}}
      restapi: {listen: "{{ip}}:8008", connect_address: "{{host}}:8008"}
      etcd3: {hosts: "{{etcds}}"}
      bootstrap:
        dcs:
          ttl: 6                                   # seconds until another may lead
          loop_wait: 1
          retry_timeout: 2
          synchronous_mode: {{synchronous}}
        initdb: [{encoding: UTF8}, {locale: C}, {auth: trust}, {wal-segsize: "{{wal_segment}}"}]
      postgresql:
        listen: "{{ip}}:5432"
        connect_address: "{{host}}:5432"
        data_dir: "{{data}}/db"
        bin_dir: "{{data}}/bin"
        pgpass: "{{data}}/pgpass"
        authentication: {superuser: {username: postgres}, replication: {username: postgres}}
        pg_hba: [host all all all trust, host replication all all trust]
        parameters: {unix_socket_directories: "", shared_buffers: 32MB, max_connections: 100, checkpoint_timeout: {{checkpoint_timeout}}}
        basebackup: [checkpoint: fast]
        # What the old primary has beyond the new one is what it never told anybody, or what the failover lost.
        remove_data_directory_on_diverged_timelines: true
  before_first_start:
    - run: [sh, -c, 'ln -sfn "$(dirname "$(ls -v {{bin}}/postgres | tail -n 1)")" "$0"', "{{data}}/bin"]
  processes:
    etcd: [etcd, --name, "{{name}}", --data-dir, "{{data}}/etcd", --initial-cluster, "{{members}}",
           --listen-client-urls, "http://{{ip}}:2379", --advertise-client-urls, "http://{{host}}:2379",
           --listen-peer-urls, "http://{{ip}}:2380", --initial-advertise-peer-urls, "http://{{host}}:2380"]
    patroni: [/usr/bin/python3, "{{data}}/start_patroni.py", "{{data}}/patroni.yaml"]
  version: [sh, -c, '"$(ls -v {{bin}}/postgres | tail -n 1)" --version']
  stop: INT
client:
  like: postgresql
  python: /usr/bin/python3
  module: patroni_client.py
  settings: {replication: streaming, isolation: "{{isolation}}", synchronous: "{{synchronous}}"}
ready_check: true
workloads: {register: linearizable, list-append: serializable, queries: serializable}
search: {options: {wal_segment: [1], checkpoint_timeout: [30s]}}
plan:
  expect: {recovery: 45s}                          # after a kill, Patroni takes about 15 s to bring the primary back
