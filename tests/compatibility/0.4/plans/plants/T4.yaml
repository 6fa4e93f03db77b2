# Reproduces T4: the coordinator aborts a transaction whose commit is not acknowledged.
#
# A partition separates a home from the coordinator after the votes. With the bug, the coordinator drops its commit record
# after 500 ms. That home is later told to abort, while the other one has committed.
version: 1
name: T4
protocol: sharded
nodes: 3
time_limit: 20s
workload: {name: bank, accounts: 8, transfer_max: 10}
load: {concurrency: 6, rate: 40}
client: {operation_timeout: 2s}
faults:
  standing:
    - {fault: packets, shape: delay, target: all, delay: 20ms}
  events:
    - {at: 500ms, every: 1500ms, for: 800ms, fault: partition, shape: isolate-one, target: one}
expect: {operations: 20, faults: 5}
plants: [T4]
