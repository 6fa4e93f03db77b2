# The examiner's own restart may take longer than expect.recovery.
# expect: valid
# says: keeps its data in memory
version: 1
seed: 1
system: {folder: ../toy, server: slow_in_memory, mode: 8}
time_limit: 4s
workload: {name: set}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 3s}
faults: {events: [{at: 1s, for: 1s, fault: disk, shape: short-write, share: 50%, target: n1}]}
