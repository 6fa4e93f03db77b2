# After a kill, the server answers every acquire with a mismatch.
# expect: invalid or vacuous
# says: the lock "m[12]" was
# sample: yes
version: 1
seed: 1
system: {folder: ../toy, server: mutex, mode: stuck}
time_limit: 5s
workload: {name: mutex}
load: {concurrency: 3, rate: 80}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 2s}
faults: {events: [{at: 1s, for: 200ms, fault: kill, target: n1}]}
