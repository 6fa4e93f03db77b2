# Reproduces P14 in the simulator: a new leader serves reads before it has executed the slots that its quorum accepted.
#
# In each round the leader gets a one-way partition in a random direction. If it can still receive, it chooses the
# values in flight and answers its clients, but cannot tell the others. They elect a leader, which proposes those values
# again. Slow disks delay its quorum, and with the bug it serves stale reads until then.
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
