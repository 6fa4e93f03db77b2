# One of three nodes refuses everything for longer than the plan allows, and then serves again.
# expect: invalid
version: 1
seed: 1
system: {folder: ../toy, server: rejoins_late, mode: 6}
nodes: 3
time_limit: 10s
workload: {name: register}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 2s}
faults:
  events:
    - {at: 1s, for: 300ms, fault: kill, target: n2}
