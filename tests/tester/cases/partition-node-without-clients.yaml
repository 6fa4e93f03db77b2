# The node that answers wrongly while it is cut off has no client of the load.
# expect: invalid
# says: linearizable: invalid
version: 1
seed: 1
system: {folder: ../toy, server: fallback_reads}
nodes: 2
time_limit: 3s
workload: {name: register}
load: {concurrency: 1, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 500ms, for: 1s, fault: partition, shape: isolate-one, target: n2}]}
