# The store refuses its own workload's writes, but for less time than the plan allows.
# expect: valid
version: 1
seed: 1
system: {folder: ../own-workload, mode: 0.7}
time_limit: 7s
workload: {name: memos}
load: {concurrency: 1, rate: 20}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 2s}
faults: {events: [{at: 1s, for: 300ms, fault: kill, target: n1}]}
