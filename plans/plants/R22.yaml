# Reproduces R22: exactly half of the voters counts as a quorum.
#
# Four nodes are repeatedly partitioned two and two, with sticky clients on both sides. With the bug, one half keeps the
# old leader and the other elects a new one. Both acknowledge writes to the same few keys. Without the bug, neither half
# makes progress until the partition heals.
version: 1
name: R22
nodes: 4
time_limit: 30s
workload:
  name: register
  keys: 5
  operations_per_key: 400
  concurrency_per_key: 4
  mix: {read: 5, write: 2, cas: 3}
load: {concurrency: 20, rate: 400}
client: {operation_timeout: 1s, attempt_timeout: 400ms, sticky: true}
faults:
  events:
    - {at: 2s, for: 4s, fault: partition, shape: halves, target: "n1,n2"}
    - {at: 9s, for: 4s, fault: partition, shape: halves, target: "n1,n3"}
    - {at: 16s, for: 4s, fault: partition, shape: halves, target: "n1,n4"}
    - {at: 23s, for: 4s, fault: partition, shape: halves, target: "n1,n2"}
node:
  election-timeout: 500ms
  heartbeat: 50ms
plants: [R22]
expect: {operations: 500, faults: 2}
