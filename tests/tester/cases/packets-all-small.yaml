# No packet is large enough to be lost.
# expect: vacuous
# says: affected 0 of
# says: expect: \{faults: 0\}
version: 1
seed: 1
system: {folder: ../toy, server: side_channel, mode: udp}
nodes: 2
time_limit: 3s
workload: {name: crdt-counter}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 2s}
faults:
  events:
    - {at: 300ms, for: 1s, fault: gray, shape: large-packets, target: n1}
