# Brings out R7, in the simulator: a lease counts from when the answers arrive, not from when the round was sent.
#
# Each round: n1 leads, and what it sends and hears is late by up to a quarter of a second. Then it is cut off one way. When it is the one that is
# not heard, answers to its last heartbeats still arrive, and with the bug each of them begins a new lease, while the others count
# from those heartbeats. They elect one of themselves, a client writes there, and n1 answers reads with the value before. Which way the cut
# goes is drawn.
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
