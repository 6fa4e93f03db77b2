# The cut also reaches an address that the nodes have given themselves.
# expect: invalid
# says: dropped [1-9][0-9,]* of the system's packets
version: 1
seed: 1
system: {folder: ../second-address}
time_limit: 3s
workload: {name: register}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 500ms, for: 1s, fault: partition, shape: isolate-one, target: n2}]}
