# Every write after the first short one is lost, which only a restart shows.
# expect: invalid
version: 1
seed: 1
system: {folder: ../toy, server: short_writes}
time_limit: 3s
workload: {name: set}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 3s}
faults:
  events:
    - {at: 1s, for: 1s, fault: disk, shape: short-write, share: 50%, target: n1}
