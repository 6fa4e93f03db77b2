# Dead connections hang, and do not refuse.
# expect: invalid or vacuous
version: 1
seed: 1
system: {folder: ../toy, server: hanging_pool, mode: 5}
time_limit: 8s
workload: {name: set}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 5s}
faults: {events: [{at: 2s, for: 300ms, fault: kill, target: n1}]}
