# Brings out R13: in a joint phase a majority of all voters together decides, not one of each half.
#
# While the cut parts n1, n3 from n2, n4, n5 the leader n1 is asked to remove n4 and n5: it and n3 have the joint members, and that is no
# majority. Then n1 is joined with n2 instead: the change is committed and completed there, and n3 never hears of it. To n3 the
# phase is still joint. With the bug n3, n4 and n5 elect it, a majority of all five; without, two of n1, n2, n3 are needed too. From
# there two logs go on and clients of both sides are answered; after the heal the nodes may refuse each other's log and serve nobody.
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
