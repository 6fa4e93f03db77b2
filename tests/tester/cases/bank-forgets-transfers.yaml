# A restart loses every transfer, and keeps the total.
# expect: invalid
# says: Wrong balance
# sample: yes
version: 1
seed: 1
system: {folder: ../toy, server: bank, mode: forgets}
time_limit: 2s
workload: {name: bank}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 2s}
faults: {events: [{at: 1s, for: 300ms, fault: kill, target: n1}]}
