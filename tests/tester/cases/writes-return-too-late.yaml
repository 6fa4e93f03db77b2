# The store is read-only for longer than the plan allows, and then recovers.
# expect: invalid
# says: no write was served for
version: 1
seed: 1
system: {folder: ../toy, server: read_only, mode: 4}
time_limit: 7s
workload: {name: register}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 2s}
faults: {events: [{at: 1s, for: 300ms, fault: kill, target: n1}]}
