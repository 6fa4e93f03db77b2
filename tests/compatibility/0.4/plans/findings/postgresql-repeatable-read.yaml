# Repeatable read is snapshot isolation, so it allows write skew, which the formal definition of repeatable read forbids.
# Source: Jepsen, PostgreSQL 12.3, https://jepsen.io/analyses/postgresql-12.3
# Version: postgresql 15, from Debian 12
# Shows: g2-item
# Cure: --set isolation=serializable
version: 1
name: postgresql-repeatable-read
system: {folder: postgresql-standby, isolation: repeatable read, think_ms: 5}
nodes: 1
time_limit: 5s
workload: {name: list-append}
load: {concurrency: 12, rate: 300}
