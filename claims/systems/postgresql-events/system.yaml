# An event log in one PostgreSQL server. A projection copies new events to a view, and remembers how far it has got.
version: 1
name: postgresql-events
nodes: 1
options:
  position: [id, transaction]     # The projection follows the events' serial numbers, or the transactions that have ended.
  think_ms: 20                    # the longest pause between an INSERT and its COMMIT
  bin: /usr/lib/postgresql/*/bin  # a folder, or a pattern of which the newest version is used
needs:
  "ls {{bin}}/postgres": apt-get install postgresql
  /usr/bin/python3 -c "import psycopg2": apt-get install python3-psycopg2
node:
  user: nobody                    # It refuses to run as root.
  files: {"{{data}}/hba.conf": "host all all all trust\n"}
  before_first_start:
    - run: [sh, -c, 'ln -sfn "$(dirname "$(ls -v {{bin}}/postgres | tail -n 1)")" "$0"', "{{data}}/bin"]
    - run: ["{{data}}/bin/initdb", --locale=C, --no-sync, -U, postgres, "{{data}}/db"]
  processes:
    postgres: ["{{data}}/bin/postgres", -D, "{{data}}/db", -h, "{{ip}}", -k, "", -c, "hba_file={{data}}/hba.conf",
               -c, shared_buffers=32MB]
  version: [sh, -c, '"$(ls -v {{bin}}/postgres | tail -n 1)" --version']
  stop: INT
client: [/usr/bin/python3, client.py, "{{position}}", "{{think_ms}}"]
workloads:
  events:
    generate: [/usr/bin/python3, -S, workload.py, generate]
    check: [/usr/bin/python3, -S, workload.py, check]
plan:
  workload: {name: events}
  time_limit: 20s
  load: {concurrency: 4, rate: 100}
  client: {operation_timeout: 3s}
  faults: {random: {kinds: [kill], targets: [one]}}
