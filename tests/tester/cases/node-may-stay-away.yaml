# A node that never rejoins cannot be examined. The plan does not expect it back.
# expect: vacuous
# says: n2 could not be examined
version: 1
seed: 1
system: {folder: ../toy, server: never_rejoins}
nodes: 3
time_limit: 2s
workload: {name: register}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 2s, every_node: false}
faults: {events: [{at: 1s, for: 300ms, fault: kill, target: n2}]}
