# A primary and its standby make two commits visible in different orders.
# Source: Jepsen, Amazon RDS for PostgreSQL 17.4, https://jepsen.io/analyses/amazon-rds-for-postgresql-17.4
# Version: postgresql 15, from Debian 12
# Shows: g-nonadjacent
# Cure: --set reads=primary
version: 1
name: postgresql-long-fork
system: {folder: postgresql-standby, isolation: repeatable read, reads: nearest, synchronous_standbys: "*"}
nodes: 2
time_limit: 25s
workload: {name: long-fork, groups: 1, keys_per_group: 8, operations_per_group: 32}
load: {concurrency: 16, rate: 1500}
