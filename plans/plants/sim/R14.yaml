# Reproduces R14 in the simulator: a leader changes one voter in a single step, before it has committed an entry of its
# own term.
#
# The scenario follows Ongaro's 2015 message to raft-dev. The voters are n1 to n4.
#
# 1. n1 and n5 are partitioned from the others, and n1 is asked to add n5. The change reaches only those two, which are
#    not a majority of five.
# 2. n2 or n3 is elected with the vote of n4. A second partition isolates n4 before any entry of the new term reaches
#    it.
# 3. The new leader is asked to remove n1. It should refuse, because it has committed nothing in its term.
#
# With the bug, n2 and n3 continue as a majority of n2, n3 and n4. When n1, n4 and n5 can communicate again, they are a
# majority of five, so there are two clusters. Runs in which n4 is elected do not show the bug. On real nodes, a
# partition cannot be timed between a vote and the first entry.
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
