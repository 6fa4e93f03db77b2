# A cut that reaches the nodes' traffic shows the bug.
# expect: invalid
# says: dropped [1-9][0-9,]* of the system's packets
version: 1
seed: 1
system: {folder: ../toy, server: fallback_reads}
nodes: 2
time_limit: 3s
workload: {name: register}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 500ms, for: 1s, fault: partition, shape: isolate-one, target: n2}]}
