# Reproduces L10: a waiting client counts the grants of its earlier attempts.
#
# Two waiting clients are granted n1 and n2 in turn. Then one of them gets n3, and the other gets n4 and n5.
version: 1
name: L10
protocol: redlock
nodes: 5
time_limit: 6s
workload: {name: lock, keys: 1, extensions_max: 0}
load: {concurrency: 2, rate: 40}
client: {operation_timeout: 1s}
lock: {ttl: 2s}
plants: [L10]
faults:
  events:
    - {at: 0s, for: 3s, fault: partition, shape: halves, target: clients}
    - {at: 0s, for: 4s, fault: partition, shape: bare-majority, target: clients}
    - {at: 2s, for: 1500ms, fault: pause, target: client}
expect: {operations: 3}
