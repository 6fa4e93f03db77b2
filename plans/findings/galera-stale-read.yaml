# Without any fault, a transaction misses one that had already committed on another node.
# Source: Jepsen, MariaDB Galera Cluster 12.1.2, https://jepsen.io/analyses/mariadb-galera-cluster-12.1.2
# Version: mariadb-server 10.11 and galera-4 26.4, from Debian 12
# Shows: g-single-realtime
# Cure: --set sync_wait=7
version: 1
name: galera-stale-read
system: {folder: galera, sync_wait: "0"}
time_limit: 15s
workload: {name: list-append}
load: {concurrency: 18, rate: 2000}  # A node must fall behind with the writes of the others.
