# docs/guides/included-clients.md explains `client`. Change `node` to start your own servers.
version: 1
name: starter
nodes: 1
options: {isolation: [serializable, repeatable read, read committed], bin: /usr/lib/postgresql/*/bin}
needs: {"ls {{bin}}/postgres": apt-get install postgresql, /usr/bin/python3 -c "import psycopg2": apt-get install python3-psycopg2}
node:
  user: nobody
  files: {"{{data}}/hba.conf": "host all all all trust\n"}
  before_first_start:
    - run: [sh, -c, 'ln -sfn "$(dirname "$(ls -v {{bin}}/postgres | tail -n 1)")" bin']
    - run: ["{{data}}/bin/initdb", --locale=C, -U, postgres, "{{data}}/db"]
  processes:
    postgres: ["{{data}}/bin/postgres", -D, "{{data}}/db", -h, "{{ip}}", -k, "", -c, "hba_file={{data}}/hba.conf", -c, deadlock_timeout=20ms]
  stop: INT
client: {like: postgresql, port: 5432, user: postgres, python: /usr/bin/python3, settings: {isolation: "{{isolation}}"}}
workloads: {list-append: serializable, queries: serializable, rw-register: serializable, register: linearizable, bank: bank, set: set-full, counter: counter}
plan:
  time_limit: 30s
  client: {operation_timeout: 3s}
  faults: {random: {kinds: [kill, pause], targets: [one]}}
  expect: {recovery: 30s}
