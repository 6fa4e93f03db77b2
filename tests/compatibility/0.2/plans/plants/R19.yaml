# Brings out R19: a leader that steps down reports success for proposals that are in its log although they are not committed.
#
# The leader is cut off with requests of its sticky clients in flight. After an election timeout without a majority it steps down
# and, with the bug, acknowledges them; nobody else has them. The clients wait longer than that. Nearly all operations are
# compare-and-sets with unique values: two that succeed from the same value cannot both be true, so that a lost one cannot hide
# behind a later write.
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
