# Brings out P6: a ballot has no node in it, so that two proposers can hold the same one.
#
# Leaders die one after the other, and the time after which somebody else wants to lead is so short that often two nodes do at once. Both
# prepare the same ballot. Without the bug the acceptors promise it to the higher of the two nodes; with it they take a prepare of the other for
# a repetition. Both lead, and the same slot has two values.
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
sim: {delay: [4ms, 10ms]}  # messages that cross
plants: [P6]
expect: {operations: 1000, faults: 5}
