# At repeatable read, two transactions each miss the other's write, even with innodb_snapshot_isolation.
# Source: Jepsen, MySQL 8.0.34, https://jepsen.io/analyses/mysql-8.0.34
# Version: mariadb-server 10.11, from Debian 12
# Shows: g2-item
# Cure: --set isolation=serializable
version: 1
name: mariadb-write-skew
system: {folder: mariadb, isolation: repeatable read, snapshot: "ON"}
time_limit: 5s
workload: {name: list-append, keys: 6}
load: {concurrency: 8, rate: 300}
