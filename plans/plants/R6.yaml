# Reproduces R6: a new leader serves reads before it has committed an entry of its own term.
#
# In each round the leader gets a one-way partition while many clients write at full speed. If it can still receive, it
# commits and acknowledges the entries in flight, but cannot tell the followers. They elect a leader that has those
# entries and an older commit index. With the bug, a read that arrives in the millisecond before that leader's first
# commit sees stale state. The direction of the partition is random, and so is the arrival of such a read.
version: 1
name: R6
time_limit: 30s
workload:
  name: register
  keys: 3
  operations_per_key: 1500
  concurrency_per_key: 40
  mix: {read: 5, write: 5}
load: {concurrency: 120, rate: 0}
client: {operation_timeout: 1s, sticky: true}
faults:
  events:
    - {at: 2s, for: 1500ms, fault: partition, shape: one-way, target: leader}
    - {at: 6s, for: 1500ms, fault: partition, shape: one-way, target: leader}
    - {at: 10s, for: 1500ms, fault: partition, shape: one-way, target: leader}
    - {at: 14s, for: 1500ms, fault: partition, shape: one-way, target: leader}
    - {at: 18s, for: 1500ms, fault: partition, shape: one-way, target: leader}
    - {at: 22s, for: 1500ms, fault: partition, shape: one-way, target: leader}
    - {at: 26s, for: 1500ms, fault: partition, shape: one-way, target: leader}
node:
  election-timeout: 300ms
  heartbeat: 50ms
plants: [R6]
expect: {operations: 3000, faults: 4}
