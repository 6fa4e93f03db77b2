# One set answers again three seconds after a restart.
# expect: valid
version: 1
seed: 1
system: {folder: ../toy, server: one_key_unreadable, mode: 3}
time_limit: 2s
workload: {name: set}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 1500ms, for: 500ms, fault: kill, target: n1}]}
