# Reproduces R9: the leader's lease is measured on the wall clock.
#
# The leader n1 is isolated. Before its lease expires, its wall clock jumps back by 30 s, which extends the lease by as
# much. Without check-quorum it stays the leader. The others elect a new leader and accept writes, while n1 serves stale
# reads. Without the bug the lease expires by the monotonic clock, and those reads time out.
version: 1
name: R9
time_limit: 30s
workload:
  name: register
  keys: 4
  operations_per_key: 400
  concurrency_per_key: 8
  mix: {read: 7, write: 3}
load: {concurrency: 20, rate: 400}
client: {operation_timeout: 400ms, attempt_timeout: 200ms, sticky: true}
faults:
  events:
    - {at: 1s, for: 100ms, fault: transfer, target: n1}
    - {at: 4s, for: 7s, fault: partition, shape: isolate-one, target: n1}
    - {at: 4150ms, for: 7s, fault: clock, shape: jump-back, target: n1}
    - {at: 16s, for: 100ms, fault: transfer, target: n1}
    - {at: 19s, for: 7s, fault: partition, shape: isolate-one, target: n1}
    - {at: 19150ms, for: 7s, fault: clock, shape: jump-back, target: n1}
node:
  check-quorum: false
  election-timeout: 500ms
  heartbeat: 50ms
  read-mode: lease
plants: [R9]
expect: {operations: 1000, faults: 4}
