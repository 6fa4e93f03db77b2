# At repeatable read, a transaction builds on one write of another transaction, and misses a second one.
# Source: Jepsen, MySQL 8.0.34, https://jepsen.io/analyses/mysql-8.0.34
# Version: mariadb-server 10.11, from Debian 12
# Shows: g-single
# Cure: --set isolation=serializable
version: 1
name: mariadb-read-skew
system: {folder: mariadb, isolation: repeatable read}
time_limit: 5s
workload: {name: list-append, keys: 6}
load: {concurrency: 8, rate: 300}
