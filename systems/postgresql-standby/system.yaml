# PostgreSQL without failover. n1 is the primary, and the other nodes are its standbys.
# With `--set reads=nearest`, a standby answers the read-only transactions of its clients.
version: 1
name: postgresql-standby
nodes: 2
options:
  isolation: [serializable, repeatable read, read committed]  # A standby cannot run serializable transactions.
  reads: [primary, nearest]
  synchronous_standbys: ["", "*"]                 # With *, a commit waits for one standby.
  think_ms: 0                                     # the longest pause between two statements of a transaction
  bin: /usr/lib/postgresql/*/bin                  # a folder, or a pattern of which the newest version is used
  install: apt-get install postgresql             # the command that installs `bin`
needs:
  "ls {{bin}}/postgres": "{{install}}"
  /usr/bin/python3 -c "import psycopg2": apt-get install python3-psycopg2
node:
  user: nobody                                    # It refuses to run as root.
  files: {"{{data}}/hba.conf": "host all all all trust\nhost replication all all trust\n"}
  before_first_start:
    - run: [sh, -c, 'ln -sfn "$(dirname "$(ls -v {{bin}}/postgres | tail -n 1)")" "$0"', "{{data}}/bin"]
    - {nodes: first, run: ["{{data}}/bin/initdb", --locale=C, -U, postgres, "{{data}}/db"]}
    - {nodes: others, run: ["{{data}}/bin/pg_basebackup", -h, "{{first}}", -U, postgres, -R, -c, fast, -D, "{{data}}/db"]}
  processes:
    postgres: ["{{data}}/bin/postgres", -D, "{{data}}/db", -h, "{{ip}}", -k, "", -c, "hba_file={{data}}/hba.conf",
               -c, shared_buffers=32MB, -c, deadlock_timeout=20ms, -c, log_error_verbosity=terse, -c, log_min_error_statement=panic,
               -c, "synchronous_standby_names={{synchronous_standbys}}"]
  version: [sh, -c, '"$(ls -v {{bin}}/postgres | tail -n 1)" --version']
  stop: INT
client:
  like: postgresql
  python: /usr/bin/python3
  module: nearest_reads.py
  settings: {replication: streaming, isolation: "{{isolation}}", reads: "{{reads}}", think_ms: "{{think_ms}}"}
ready_check: true
workloads: {list-append: serializable, queries: serializable, long-fork: snapshot-isolation}
plan:
  workload: {name: list-append}
  time_limit: 30s
  load: {concurrency: 8, rate: 100}
  client: {operation_timeout: 3s}
  faults: {random: {kinds: [kill, pause, partition], targets: [one]}}
  expect: {recovery: 30s}
