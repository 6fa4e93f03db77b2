# The loss shows only after the last round, but belongs to the first.
# expect: invalid
# says: short-write n1 .* failed
# says: pause n1 .* passed
version: 1
seed: 1
system: {folder: ../toy, server: short_writes}
time_limit: 7s
workload: {name: set}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 5s}
faults: {events: [{at: 1s, for: 1s, fault: disk, shape: short-write, share: 50%, target: n1}, {at: 5s, for: 500ms, fault: pause, target: n1}]}
