# A connection that ended before the cut does not show that the nodes talk.
# expect: vacuous
# says: no node was connected
version: 1
seed: 1
system: {folder: ../toy, server: side_channel, mode: unix}
nodes: 2
time_limit: 3s
workload: {name: crdt-counter}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 2s}
faults:
  events:
    - {at: 1s, for: 1s, fault: partition, shape: isolate-one, target: n1}
