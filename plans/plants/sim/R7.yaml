# Reproduces R7 in the simulator: a lease starts when the replies arrive, not when the heartbeats were sent.
#
# In each round, the messages to and from the leader n1 are delayed by up to 250 ms. Then n1 gets a one-way partition in
# a random direction. If it can receive but not send, the replies to its last heartbeats still arrive. With the bug each
# of them starts a new lease, while the followers count from the heartbeats. They elect a new leader and accept a write,
# and n1 serves stale reads.
version: 1
name: R7
time_limit: 30s
workload:
  name: register
  keys: 2
  operations_per_key: 20000
  concurrency_per_key: 20
  mix: {read: 15, write: 1}
load: {concurrency: 40, rate: 1000}
client: {operation_timeout: 1s, sticky: true}
faults:
  events:
    - {at: 1s, for: 100ms, fault: transfer, target: n1}
    - {at: 1500ms, for: 1500ms, fault: packets, shape: delay, target: n1}
    - {at: 2500ms, for: 1500ms, fault: partition, shape: one-way, target: n1}
    - {at: 5s, for: 100ms, fault: transfer, target: n1}
    - {at: 5500ms, for: 1500ms, fault: packets, shape: delay, target: n1}
    - {at: 6500ms, for: 1500ms, fault: partition, shape: one-way, target: n1}
    - {at: 9s, for: 100ms, fault: transfer, target: n1}
    - {at: 9500ms, for: 1500ms, fault: packets, shape: delay, target: n1}
    - {at: 10500ms, for: 1500ms, fault: partition, shape: one-way, target: n1}
    - {at: 13s, for: 100ms, fault: transfer, target: n1}
    - {at: 13500ms, for: 1500ms, fault: packets, shape: delay, target: n1}
    - {at: 14500ms, for: 1500ms, fault: partition, shape: one-way, target: n1}
    - {at: 17s, for: 100ms, fault: transfer, target: n1}
    - {at: 17500ms, for: 1500ms, fault: packets, shape: delay, target: n1}
    - {at: 18500ms, for: 1500ms, fault: partition, shape: one-way, target: n1}
    - {at: 21s, for: 100ms, fault: transfer, target: n1}
    - {at: 21500ms, for: 1500ms, fault: packets, shape: delay, target: n1}
    - {at: 22500ms, for: 1500ms, fault: partition, shape: one-way, target: n1}
    - {at: 25s, for: 100ms, fault: transfer, target: n1}
    - {at: 25500ms, for: 1500ms, fault: packets, shape: delay, target: n1}
    - {at: 26500ms, for: 1500ms, fault: partition, shape: one-way, target: n1}
node:
  election-timeout: 300ms
  heartbeat: 50ms
  read-mode: lease
  clock-drift-max: 10ms
plants: [R7]
expect: {operations: 500, faults: 3}
