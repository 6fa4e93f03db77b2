# Brings out R5: a leader answers reads from its own state without asking anybody.
#
# The leader is cut off from its followers while its sticky clients still reach it. Without check-quorum it goes on believing that it
# leads for as long as the cut lasts; the others elect a new leader within two seconds and accept writes. With the bug the
# clients of the old leader read what was overwritten; without it their reads wait for a round that never comes. Few keys and
# short time-outs: those clients come back often, to keys that the other side is writing.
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
