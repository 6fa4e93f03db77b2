# After a restart, the bank answers every transfer as if the funds were missing.
# expect: invalid
# says: no transfer was served.*mismatch, although account
version: 1
seed: 1
system: {folder: ../toy, server: bank, mode: refuses}
time_limit: 2s
workload: {name: bank}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 2s}
faults: {events: [{at: 1s, for: 300ms, fault: kill, target: n1}]}
