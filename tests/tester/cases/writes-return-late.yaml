# The store is read-only for two seconds after a restart.
# expect: valid
# sample: yes
version: 1
seed: 1
system: {folder: ../toy, server: read_only, mode: 2}
time_limit: 2s
workload: {name: register}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 1500ms, for: 500ms, fault: kill, target: n1}]}
