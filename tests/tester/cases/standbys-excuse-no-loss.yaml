# The examiner's dequeues at silent standbys must not explain a lost message.
# expect: invalid
# says: queue: invalid
version: 1
seed: 1
system: {folder: ../toy, server: standbys}
nodes: 3
time_limit: 4s
workload: {name: queue}
load: {concurrency: 1, rate: 40}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 2s}
faults: {events: [{at: 2s, for: 300ms, fault: kill, target: n2}]}
