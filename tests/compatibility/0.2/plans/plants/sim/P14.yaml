# Brings out P14, in the simulator: a new leader answers reads from what it has executed, not from the highest slot that its quorum had
# accepted.
#
# Each round the leader is cut off one way. When it is the one that still hears, it takes what was on its way for chosen and answers its clients, and
# cannot tell the others. They elect one of themselves, which proposes those values again. Disks are slow: until it has a quorum for them, with
# the bug, it answers reads with what was before. Which way the cut goes is drawn.
version: 1
name: P14
protocol: multipaxos
nodes: 3
time_limit: 24s
workload:
  name: register
  keys: 2
  operations_per_key: 2000
  concurrency_per_key: 12
  mix: {read: 6, write: 4}
load: {concurrency: 24, rate: 300}
client: {operation_timeout: 1s, sticky: true}
faults:
  events:
    - {at: 1500ms, for: 1s, fault: partition, shape: one-way, target: leader}
    - {at: 3800ms, for: 1s, fault: partition, shape: one-way, target: leader}
    - {at: 6100ms, for: 1s, fault: partition, shape: one-way, target: leader}
    - {at: 8400ms, for: 1s, fault: partition, shape: one-way, target: leader}
    - {at: 10700ms, for: 1s, fault: partition, shape: one-way, target: leader}
    - {at: 13000ms, for: 1s, fault: partition, shape: one-way, target: leader}
    - {at: 15300ms, for: 1s, fault: partition, shape: one-way, target: leader}
    - {at: 17600ms, for: 1s, fault: partition, shape: one-way, target: leader}
    - {at: 19900ms, for: 1s, fault: partition, shape: one-way, target: leader}
    - {at: 22200ms, for: 1s, fault: partition, shape: one-way, target: leader}
node:
  election-timeout: 300ms
  heartbeat: 50ms
sim: {delay: [5ms, 10ms], sync: [50ms, 100ms]}
plants: [P14]
expect: {operations: 100, faults: 3}
