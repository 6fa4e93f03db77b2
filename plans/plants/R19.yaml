# Reproduces R19: a leader that steps down reports success for uncommitted proposals.
#
# The leader is isolated while requests of its sticky clients are in flight. After an election timeout it steps down.
# With the bug it acknowledges those requests, although no other node has them. The clients' timeout is long enough to
# receive that reply. Nearly all operations are compare-and-sets with unique values. Two of those cannot succeed from
# the same value, so a later write cannot hide a lost one.
version: 1
name: R19
time_limit: 30s
workload:
  name: register
  keys: 6
  operations_per_key: 400
  concurrency_per_key: 4
  mix: {read: 3, cas: 7}
load: {concurrency: 20, rate: 400}
client: {operation_timeout: 3s, attempt_timeout: 1s, sticky: true}
faults:
  events:
    - {at: 2s, for: 3s, fault: partition, shape: isolate-one, target: leader}
    - {at: 9s, for: 3s, fault: partition, shape: isolate-one, target: leader}
    - {at: 16s, for: 3s, fault: partition, shape: isolate-one, target: leader}
    - {at: 23s, for: 3s, fault: partition, shape: isolate-one, target: leader}
node:
  check-quorum: true
  election-timeout: 500ms
  heartbeat: 50ms
plants: [R19]
expect: {operations: 1000, faults: 3}
