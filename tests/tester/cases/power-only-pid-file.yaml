# The pid file of the first restart does not make the second power loss count.
# expect: vacuous
# says: found no file in
version: 1
seed: 1
system: {folder: ../toy, server: write_ways, mode: elsewhere}
time_limit: 4s
workload: {name: set}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults:
  events:
    - {at: 500ms, for: 200ms, fault: power, target: n1}
    - {at: 2500ms, for: 200ms, fault: power, target: n1}
