# Every write is served. The examiner's last ones wait behind those that it has abandoned.
# expect: valid or vacuous
version: 1
seed: 1
system: {folder: ../toy, server: slow_at_the_end, mode: queued}
time_limit: 3s
workload: {name: set}
load: {concurrency: 1, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 4s}
faults: {events: [{at: 1s, for: 300ms, fault: pause, target: n1}]}
