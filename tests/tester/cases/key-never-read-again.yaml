# One set never answers again after a restart.
# expect: invalid
# says: no add of "s1" was served
# sample: yes
version: 1
seed: 1
system: {folder: ../toy, server: one_key_unreadable, mode: 999}
time_limit: 2s
workload: {name: set}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 2s}
faults: {events: [{at: 1s, for: 300ms, fault: kill, target: n1}]}
