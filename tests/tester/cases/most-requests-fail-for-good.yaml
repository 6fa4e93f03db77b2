# Five of eight requests fail after the restart. One success is not a recovery.
# expect: invalid
# sample: yes
version: 1
seed: 1
system: {folder: ../toy, server: dead_pool, mode: 5}
time_limit: 3s
workload: {name: set}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 2s}
faults:
  events:
    - {at: 1s, for: 300ms, fault: kill, target: n1}
