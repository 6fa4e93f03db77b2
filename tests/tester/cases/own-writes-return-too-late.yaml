# Reads hide that the store refuses its own workload's writes for longer than the plan allows.
# expect: vacuous
# says: no write was served for more than 2.000s.*answer fail with the error mismatch
version: 1
seed: 1
system: {folder: ../own-workload, mode: 4}
time_limit: 7s
workload: {name: memos}
load: {concurrency: 1, rate: 20}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 2s}
faults: {events: [{at: 1s, for: 300ms, fault: kill, target: n1}]}
