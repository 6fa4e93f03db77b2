# Reproduces R15: a node that installs a snapshot keeps its old membership.
#
# While n5 is down, the members become n1, n2 and n5. The log is compacted past that change, so n5 catches up from a
# snapshot. Then n1 and n2 are partitioned from the rest, and continue as a majority of three. With the bug, n5 still
# counts five members. It is elected by n3 and n4, which do not know that they were removed. Two leaders then serve
# clients.
version: 1
name: R15
time_limit: 30s
workload:
  name: register
  keys: 5
  operations_per_key: 600
  concurrency_per_key: 4
  mix: {read: 5, write: 3, cas: 2}
load: {concurrency: 20, rate: 400}
client: {operation_timeout: 1s, sticky: true}
faults:
  events:
    - {at: 1s, for: 100ms, fault: transfer, target: n1}
    - {at: 3s, for: 7s, fault: kill, target: n5}
    - {at: 5s, for: 20s, fault: members, shape: remove, target: "n3,n4"}
    - {at: 13s, for: 7s, fault: partition, shape: halves, target: "n1,n2"}
node:
  election-timeout: 500ms
  heartbeat: 50ms
  snapshot-every: 200
  snapshot-keep: 20
plants: [R15]
expect: {operations: 500, faults: 3}
