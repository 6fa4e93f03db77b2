# Reproduces P6: ballots do not include a node id, so two proposers can use the same one.
#
# Leaders are killed one after another. The election timeout is so short that two nodes often prepare the same ballot at
# once. Without the bug, acceptors promise it to the node with the higher id. With the bug, they treat the second
# prepare as a duplicate. Both nodes lead, and one slot gets two values.
version: 1
name: P6
protocol: multipaxos
time_limit: 30s
workload:
  name: register
  keys: 6
  operations_per_key: 600
  concurrency_per_key: 4
  mix: {read: 5, write: 2, cas: 3}
load: {concurrency: 20, rate: 400}
client: {operation_timeout: 1s, attempt_timeout: 400ms, sticky: true}
faults:
  events:
    - {at: 1500ms, for: 1s, fault: kill, target: leader}
    - {at: 4s, for: 1s, fault: kill, target: leader}
    - {at: 6500ms, for: 1s, fault: kill, target: leader}
    - {at: 9s, for: 1s, fault: kill, target: leader}
    - {at: 11500ms, for: 1s, fault: kill, target: leader}
    - {at: 14s, for: 1s, fault: kill, target: leader}
    - {at: 16500ms, for: 1s, fault: kill, target: leader}
    - {at: 19s, for: 1s, fault: kill, target: leader}
    - {at: 21500ms, for: 1s, fault: kill, target: leader}
    - {at: 24s, for: 1s, fault: kill, target: leader}
    - {at: 26500ms, for: 1s, fault: kill, target: leader}
node:
  election-timeout: 100ms
  heartbeat: 20ms
sim: {delay: [4ms, 10ms]}  # so that the two prepares cross in flight
plants: [P6]
expect: {operations: 1000, faults: 5}
