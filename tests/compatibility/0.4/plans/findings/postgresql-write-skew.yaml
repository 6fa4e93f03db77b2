# At the level serializable, two transactions that insert rows can each miss the other's row.
# Source: Jepsen, PostgreSQL 12.3, https://jepsen.io/analyses/postgresql-12.3
# Version: postgresql 12.3, from conda-forge
# Shows: g2-item
# Cure: --set 'bin=/usr/lib/postgresql/*/bin'
version: 1
name: postgresql-write-skew
system:
  folder: postgresql-standby
  think_ms: 5
  bin: /opt/postgresql-12.3/bin
  install: micromamba create -y -p /opt/postgresql-12.3 -c conda-forge postgresql=12.3
nodes: 1
time_limit: 20s
# Keys are short-lived, so many rows are new.
workload: {name: list-append, keys: 6, appends_per_key: 4}
load: {concurrency: 16, rate: 500}
