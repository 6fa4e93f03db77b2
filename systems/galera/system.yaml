# Three MariaDB servers with Galera, which all take writes. The defaults are the safest settings.
version: 1
name: galera
options:
  isolation: [repeatable read, serializable]
  snapshot: ["ON", "OFF"]           # innodb_snapshot_isolation, which is ON by default from 11.6.2
  flush: ["1", "0"]                 # innodb_flush_log_at_trx_commit
  sync_wait: ["7", "0"]             # wsrep_sync_wait. 7 makes a statement wait for earlier commits. Galera's default is 0.
  for_update: ["false", "true"]     # whether a transfer reads its accounts with FOR UPDATE
  think_ms: 5                       # the longest pause between two statements of a transaction
lists: {peers: {each: "{{host}}", between: ","}}
start_timeout: 120s
needs:
  mariadbd: apt-get install mariadb-server
  /usr/lib/galera/libgalera_smm.so: apt-get install galera-4
  rsync: apt-get install rsync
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
      innodb_flush_log_at_trx_commit={{flush}}
      innodb_autoinc_lock_mode=2
      binlog_format=ROW
      wsrep_on=ON
      wsrep_provider=/usr/lib/galera/libgalera_smm.so
      wsrep_provider_options="gcache.size=16M"
      wsrep_cluster_address=gcomm://{{peers}}
      wsrep_node_name={{name}}
      wsrep_node_address={{ip}}
      wsrep_slave_threads=4
      wsrep_sync_wait={{sync_wait}}
  before_first_start:
    - run: [mariadb-install-db, "--defaults-file={{data}}/my.cnf", --skip-test-db, --wsrep-on=OFF]
  processes:
    mariadb: [sh, "{{folder}}/start.sh", "{{data}}", "{{name}}"]
  logs: ["{{data}}/recovery.log"]
  version: [mariadbd, --no-defaults, --version]
client:
  like: mysql
  python: /usr/bin/python3
  module: wsrep.py
  settings: {isolation: "{{isolation}}", think_ms: "{{think_ms}}", for_update: "{{for_update}}"}
ready_check: true
# MariaDB's repeatable read is known to give non-monotonic views, so queries are checked as read committed.
workloads: {list-append: strong-snapshot-isolation, queries: read-committed, bank: bank, set: set-full}
plan:
  workload: {name: list-append}
  time_limit: 60s
  load: {concurrency: 9, rate: 100}
  client: {operation_timeout: 3s}
  faults:
    events:
      - {at: 3s, for: 10s, fault: partition, shape: isolate-one, target: one}
      - {at: 30s, for: 2s, fault: kill, target: one}
  expect: {recovery: 60s}
