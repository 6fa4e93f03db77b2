# Ids that are the time repeat after a jump back.
# expect: invalid
# says: read the skewed clock
version: 1
seed: 1
system: {folder: ../toy, server: ids, mode: clock}
time_limit: 3s
workload: {name: unique-ids}
load: {concurrency: 2, rate: 200}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 1s, for: 1s, fault: clock, shape: jump-back, by: 500ms, target: n1}]}
