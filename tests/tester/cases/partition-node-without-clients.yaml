# The node that answers wrongly while it is cut off has no client of the load.
# expect: invalid
# says: linearizable: invalid
version: 1
seed: 1
system: {folder: ../toy, server: fallback_reads}
nodes: 2
time_limit: 7s
workload: {name: register}
load: {concurrency: 1, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 1s, for: 5s, fault: partition, shape: isolate-one, target: n2}]}
