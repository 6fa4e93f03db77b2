# The store lives in memory, and only logs to its data folder.
# expect: valid
# says: durability
version: 1
seed: 1
system: {folder: ../toy, server: short_writes, mode: memory}
time_limit: 3s
workload: {name: set}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 3s}
faults:
  events:
    - {at: 1s, for: 1s, fault: disk, shape: short-write, share: 50%, target: n1}
