# A counter whose replicas never gossip.
# expect: invalid
version: 1
seed: 1
system: {folder: ../toy, server: gossip, mode: 999}
nodes: 3
time_limit: 2s
workload: {name: crdt-counter}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 2s}
