# At repeatable read, a transaction that reads a row, writes it and reads it again sees the writes of others.
# Source: Jepsen, MySQL 8.0.34, https://jepsen.io/analyses/mysql-8.0.34
# Version: mariadb-server 10.11, from Debian 12
# Shows: non-repeatable-read
# Cure: --set isolation=serializable
version: 1
name: mariadb-non-repeatable-read
system: {folder: mariadb, isolation: repeatable read}
time_limit: 5s
workload: {name: list-append, keys: 2}
load: {concurrency: 8, rate: 300}
