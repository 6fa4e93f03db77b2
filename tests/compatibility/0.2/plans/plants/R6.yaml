# Brings out R6: a new leader serves reads before it has committed an entry of its own term.
#
# Each round the leader is cut off one way, while many clients write at full speed. When it is the one that still hears, it commits and
# acknowledges what was on its way to the others, and cannot tell them any more that it is committed. They elect one of themselves,
# whose log has those entries and whose commit index is before them. With the bug a read that arrives in the millisecond until its
# first own entry is committed sees the state before them. Which way the cut goes is drawn, and so is whether such a read arrives.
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
