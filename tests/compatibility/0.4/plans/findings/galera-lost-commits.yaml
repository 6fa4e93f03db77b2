# With the flush setting that Galera recommended, committed transactions are gone after all nodes crash at once.
# Source: Jepsen, MariaDB Galera Cluster 12.1.2, https://jepsen.io/analyses/mariadb-galera-cluster-12.1.2
# Version: mariadb-server 10.11 and galera-4 26.4, from Debian 12
# Shows: lost
# Cure: --set flush=1
version: 1
name: galera-lost-commits
system: {folder: galera, flush: "0"}
time_limit: 15s
workload: {name: set}
load: {concurrency: 6, rate: 150}
faults:
  events:
    - {at: 4s, for: 1s, fault: kill, target: all}
expect: {recovery: 30s}
