# Brings out R14, in the simulator: a leader accepts a change of members before an entry of its own term is committed, and makes a change by one
# voter in one step. After Ongaro's message to raft-dev of 2015.
#
# The voters are n1 to n4. The cut parts n1, n5 from the others and n1 is asked to take n5 back: that is in their two logs, and is no majority
# of the five. n2 or n3 is elected with the vote of n4, from which the second cut parts the two at that very moment, before any entry of the
# new term can reach it. Asked to remove n1, the leader should refuse: it has committed nothing in its term. With the bug n2 and n3
# are a majority of n2, n3, n4 and go on, and when n1, n5 and n4 can talk again they are a majority of the five: two clusters. In the runs in
# which n4 is elected nothing comes of it. On real nodes a cut cannot come between a vote and the first entry.
version: 1
name: R14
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
    - {at: 3s, for: 5s, fault: members, shape: demote, target: n5}
    - {at: 7950ms, for: 4s, fault: partition, shape: halves, target: "n1,n5"}
    - {when: leader-elected, at: 8s, for: 4s, fault: partition, shape: halves, target: "n2,n3"}
    - {when: leader-elected, at: 8s, after: 20ms, for: 12s, fault: members, shape: remove, target: "n1,n5"}
    - {at: 11900ms, for: 8s, fault: partition, shape: halves, target: "n2,n3"}
node:
  election-timeout: 500ms
  heartbeat: 50ms
plants: [R14]
expect: {operations: 500, faults: 3}
