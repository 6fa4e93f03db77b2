# With the weakest read and write concerns, a failover undoes committed transactions.
# Source: Jepsen, MongoDB 4.2.6, https://jepsen.io/analyses/mongodb-4.2.6
# Version: mongodb 8, from conda-forge
# Shows: incompatible-order
# Cure: --set w=majority --set reads=linearizable
version: 1
name: mongodb-lost-transactions
system: {folder: mongodb, w: "1", reads: local}
time_limit: 14s
workload: {name: list-append}
load: {concurrency: 9, rate: 100}
client: {operation_timeout: 1s}
faults:
  events:
    - {at: 2s, for: 8s, fault: partition, shape: isolate-one, target: leader}
expect: {recovery: 30s}
