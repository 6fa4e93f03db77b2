# Brings out R9, in the simulator: a lease is measured on the wall clock.
#
# n1 leads and is cut off, and its wall clock jumps back by half a minute. Its lease, by that clock, lasts until then, and without
# check-quorum it goes on as a leader. The others elect one of themselves and a client writes there; reads at n1 are answered with the value
# before.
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
