# A bank that syncs each transfer.
# expect: valid
version: 1
seed: 1
system: {folder: ../toy, server: bank}
time_limit: 2s
workload: {name: bank}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 1s, for: 300ms, fault: kill, target: n1}]}
