# Reproduces R5: a leader answers reads from its local state.
#
# The leader is partitioned from its followers, but its sticky clients still reach it. Without check-quorum it acts as
# the leader for the whole partition. The others elect a new leader within two seconds and accept writes. With the bug,
# the old leader's clients read stale values. Without it, their reads wait for a quorum and time out. Few keys and short
# timeouts make those clients often read keys that the other side is writing.
version: 1
name: R5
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
    - {at: 2s, for: 5s, fault: partition, shape: isolate-one, target: leader}
    - {at: 11s, for: 5s, fault: partition, shape: isolate-one, target: leader}
    - {at: 20s, for: 5s, fault: partition, shape: isolate-one, target: leader}
node:
  check-quorum: false
  election-timeout: 500ms
  heartbeat: 50ms
plants: [R5]
expect: {operations: 1000, faults: 2}
