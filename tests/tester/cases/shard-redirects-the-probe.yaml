# The node that has the queues does not own the probe's key, and must be drained all the same.
# expect: valid
version: 1
seed: 1
system: {folder: ../toy, server: sharded_queues}
nodes: 2
time_limit: 2s
workload: {name: queue}
load: {concurrency: 1, rate: 40}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 2s}
