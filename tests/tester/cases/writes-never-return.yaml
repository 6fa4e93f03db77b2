# The store stays read-only. The load ends with the fault, so only a probe shows it.
# expect: invalid
# says: no write was served
# says: read-only
# sample: yes
version: 1
seed: 1
system: {folder: ../toy, server: read_only, mode: 999}
time_limit: 2s
workload: {name: register}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 2s}
faults: {events: [{at: 1500ms, for: 500ms, fault: kill, target: n1}]}
