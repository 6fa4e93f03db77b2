# The cut is between two nodes that talk only to the third. The plan accepts a fault without effect.
# expect: valid
# says: dropped 0 of
# sample: yes
version: 1
seed: 1
system: {folder: ../toy, server: never_rejoins}
nodes: 3
time_limit: 2s
workload: {name: register}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, faults: 0}
faults: {events: [{at: 500ms, for: 1s, fault: partition, shape: bridge, target: n1}]}
