# One PostgreSQL server that keeps sets. Its checkpoints are frequent, so that power losses also meet them.
version: 1
name: one-postgresql
nodes: 1
options:
  fsync: ["on", "off"]
needs:
  ls /usr/lib/postgresql/*/bin/postgres: apt-get install postgresql
  /usr/bin/python3 -c "import psycopg2": apt-get install python3-psycopg2
node:
  user: postgres
  before_first_start:
    - run: [sh, -c, 'ln -sfn "$(ls -dv /usr/lib/postgresql/*/bin | tail -n 1)" bin &&
                     bin/initdb -N -k --auth=trust db && echo host all all all trust >> db/pg_hba.conf']
  processes:
    # A power loss can leave the lock file empty (plans/findings/postgresql-empty-pid-file.yaml).
    postgres: [sh, -c, 'rm -f db/postmaster.pid && exec bin/postgres -D db -h {{ip}} -k "" -c fsync={{fsync}}
                        -c shared_buffers=1MB -c wal_level=minimal -c max_wal_senders=0']
  stop: INT
client: [/usr/bin/python3, -B, client.py]
workloads: {set: set-full}
