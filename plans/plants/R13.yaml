# Reproduces R13: joint consensus uses one majority of all voters.
#
# A partition separates n1 and n3 from n2, n4 and n5. The leader n1 is asked to remove n4 and n5. The joint
# configuration reaches only n1 and n3, which is not a majority. Then n1 is connected to n2 instead, and they complete
# the change without n3, which stays in the joint configuration.
#
# With the bug, n3, n4 and n5 elect n3 as a majority of all five. Without it, n3 also needs two of n1, n2 and n3. The
# two logs then diverge, and both sides serve clients. After the heal, the nodes may reject each other's logs and serve
# nobody.
version: 1
name: R13
time_limit: 24s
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
    - {at: 3s, for: 1500ms, fault: partition, shape: halves, target: "n1,n3"}
    - {at: 3500ms, for: 16s, fault: members, shape: remove, target: "n4,n5"}
    - {at: 4s, for: 14s, fault: partition, shape: halves, target: "n1,n2"}
node:
  election-timeout: 3s
  heartbeat: 200ms
plants: [R13]
expect: {operations: 500, faults: 2}
