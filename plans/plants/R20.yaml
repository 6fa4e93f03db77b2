# Reproduces R20: the leader counts an entry as replicated once it is sent.
#
# The leader is isolated, but its sticky clients still reach it. Until it steps down, it commits and acknowledges
# entries that no other node has. The others elect a leader that never sees them. Most operations are compare-and-sets
# with unique values, and two of those cannot succeed from the same value.
version: 1
name: R20
time_limit: 30s
workload:
  name: register
  keys: 6
  operations_per_key: 400
  concurrency_per_key: 4
  mix: {read: 3, write: 1, cas: 6}
load: {concurrency: 20, rate: 400}
client: {operation_timeout: 1s, attempt_timeout: 400ms, sticky: true}
faults:
  events:
    - {at: 2s, for: 3s, fault: partition, shape: isolate-one, target: leader}
    - {at: 9s, for: 3s, fault: partition, shape: isolate-one, target: leader}
    - {at: 16s, for: 3s, fault: partition, shape: isolate-one, target: leader}
    - {at: 23s, for: 3s, fault: partition, shape: isolate-one, target: leader}
node:
  election-timeout: 500ms
  heartbeat: 50ms
plants: [R20]
expect: {operations: 500, faults: 2}
