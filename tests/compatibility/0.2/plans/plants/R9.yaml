# Brings out R9: a lease is measured on the wall clock.
#
# n1 leads and is cut off, and before its lease has run out its wall clock jumps back by half a minute. By that clock the lease lasts until then, and
# without check-quorum it goes on as a leader. The others elect one of themselves and clients write there; reads at n1 are answered with the value
# before. Without the bug the lease ends by the clock that never jumps, and those reads wait for a round that never comes.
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
