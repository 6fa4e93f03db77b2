# Seven of eight requests fail after the restart. The final reads must not go on for minutes.
# expect: invalid
version: 1
seed: 1
system: {folder: ../toy, server: dead_pool, mode: 7}
time_limit: 3s
workload: {name: register}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 6s}
faults:
  events:
    - {at: 1s, for: 300ms, fault: kill, target: n1}
