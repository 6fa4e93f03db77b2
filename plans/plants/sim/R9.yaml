# Reproduces R9 in the simulator: the leader's lease is measured on the wall clock.
#
# The leader n1 is isolated, and its wall clock jumps back by 30 s, which extends its lease by as much. Without
# check-quorum it stays the leader. The others elect a new leader and accept a write, while n1 serves stale reads.
version: 1
name: R9
time_limit: 20s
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
    - {at: 3s, for: 8s, fault: partition, shape: halves, target: n1}
    - {at: 3s, for: 8s, fault: clock, shape: jump-back, target: n1}
node:
  election-timeout: 500ms
  heartbeat: 50ms
  read-mode: lease
  check-quorum: false
plants: [R9]
expect: {operations: 500, faults: 3}
