# docs/guides/included-clients.md explains `client`. Change `node` to start your own servers.
version: 1
name: starter
nodes: 1
options: {isolation: [serializable, repeatable read, read committed, read uncommitted]}
needs: {mariadbd: apt-get install mariadb-server, /usr/bin/python3 -c "import pymysql": apt-get install python3-pymysql}
node:
  user: mysql
  before_first_start:
    - run: [mariadb-install-db, --no-defaults, "--datadir={{data}}/db", --skip-test-db]
  processes:
    mariadb: [mariadbd, --no-defaults, "--datadir={{data}}/db", --socket=mariadb.sock, "--bind-address={{ip}}", --skip-grant-tables,
              --skip-name-resolve, --innodb-lock-wait-timeout=1, --log-bin, --sync-binlog=1]
client: {like: mysql, port: 3306, user: root, python: /usr/bin/python3, settings: {isolation: "{{isolation}}"}}
workloads: {list-append: serializable, queries: serializable, rw-register: serializable, register: linearizable, bank: bank, set: set-full, counter: counter}
plan:
  time_limit: 30s
  client: {operation_timeout: 3s}
  faults: {random: {kinds: [kill, pause], targets: [one]}}
  expect: {recovery: 30s}
