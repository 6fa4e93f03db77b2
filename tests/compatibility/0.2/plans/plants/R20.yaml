# Brings out R20: what was sent counts as replicated before it is acknowledged.
#
# The leader is cut off while its sticky clients still reach it. Every append that it sends into the cut counts at once, so that it
# commits and acknowledges alone what nobody else has, until it steps down; the others elect a leader and never hear of it.
# Mostly compare-and-sets with unique values: two that succeed from the same value cannot both be true.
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
