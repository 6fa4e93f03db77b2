# One MariaDB server with InnoDB. `--set "isolation=repeatable read"` is MariaDB's own default, which loses updates.
version: 1
name: mariadb
nodes: 1
options:
  isolation: [serializable, repeatable read, read committed, read uncommitted]
  snapshot: ["OFF", "ON"]          # innodb_snapshot_isolation, which is ON by default from 11.6.2
  binlog: [skip-log-bin, log-bin]  # without it, a kill can undo a commit that others have read
  think_ms: 5                      # the longest pause between two statements of a transaction
needs:
  mariadbd: apt-get install mariadb-server
  /usr/bin/python3 -c "import pymysql": apt-get install python3-pymysql
node:
  user: mysql
  files:
    "{{data}}/my.cnf": |
      [mariadbd]
      datadir={{data}}/db
      socket=mariadb.sock
      bind-address={{ip}}
      skip-grant-tables
      skip-name-resolve
      innodb_log_file_size=8M
      innodb_lock_wait_timeout=1
      innodb_snapshot_isolation={{snapshot}}
      {{binlog}}
      sync_binlog=1
  before_first_start:
    - run: [mariadb-install-db, "--defaults-file={{data}}/my.cnf", --skip-test-db]
  processes:
    mariadb: [mariadbd, "--defaults-file={{data}}/my.cnf"]
  version: [mariadbd, --no-defaults, --version]
client:
  like: mysql
  python: /usr/bin/python3
  module: one_server.py
  settings: {isolation: "{{isolation}}", think_ms: "{{think_ms}}"}
workloads: {list-append: serializable, queries: serializable, bank: bank, set: set-full-linearizable}
plan:
  workload: {name: list-append}
  time_limit: 30s
  load: {concurrency: 8, rate: 100}
  client: {operation_timeout: 3s}
  faults: {random: {kinds: [kill, pause], targets: [one]}}
  expect: {recovery: 30s}
