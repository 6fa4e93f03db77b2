# Brings out R15: a node that installs a snapshot keeps the members that the log before it names.
#
# While n5 is down the members become n1, n2 and n5, and the log is cut beyond that change, so that n5 comes back by a snapshot. Then
# n1, n2 are cut off from the rest. They are a majority of the three and go on. With the bug n5 takes all five for members, and
# is elected by n3 and n4, which were removed and do not know it: two leaders serve the clients on their sides.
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
