# At repeatable read, a transaction sees one write of another transaction, and then misses a second one.
# Source: Jepsen, MySQL 8.0.34, https://jepsen.io/analyses/mysql-8.0.34
# Version: mariadb-server 10.11, from Debian 12
# Shows: non-monotonic-view
# Cure: --set isolation=serializable
version: 1
name: mariadb-non-monotonic-view
system: {folder: mariadb, isolation: repeatable read}
time_limit: 10s
workload: {name: list-append, keys: 8, steps_max: 8}
load: {concurrency: 8, rate: 300}
