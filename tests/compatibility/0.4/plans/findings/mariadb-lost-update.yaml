# At repeatable read, two transactions read the same version of a row, and both update it.
# Source: Jepsen, MySQL 8.0.34, https://jepsen.io/analyses/mysql-8.0.34
# Version: mariadb-server 10.11, from Debian 12
# Shows: lost-update
# Cure: --set isolation=serializable
version: 1
name: mariadb-lost-update
system: {folder: mariadb, isolation: repeatable read}
time_limit: 5s
workload: {name: list-append, keys: 2, steps_max: 2}
load: {concurrency: 8, rate: 300}
