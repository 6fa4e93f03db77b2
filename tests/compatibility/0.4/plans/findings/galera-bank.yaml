# Concurrent transfers change a bank's total, which snapshot isolation would prevent.
# Source: Jepsen, MariaDB Galera Cluster (2015), https://aphyr.com/posts/327-jepsen-mariadb-galera-cluster
# Version: mariadb-server 10.11 and galera-4 26.4, from Debian 12
# Shows: wrong-total
# Cure: --set for_update=true
version: 1
name: galera-bank
system: {folder: galera, snapshot: "OFF"}
time_limit: 8s
workload: {name: bank}
load: {concurrency: 9, rate: 300}
expect: {recovery: 10s}
