# Reproduces P11: the phase 1 quorum is too small to intersect every phase 2 quorum.
#
# Three of five nodes choose a value, and with the bug two can elect a leader. Two followers are partitioned away, and
# one becomes a leader with the other's promise. It cannot choose anything yet. After the heal it has the highest
# ballot, but does not know what was chosen in the meantime. It proposes commands in slots that the others have already
# executed.
version: 1
name: P11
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
    - {at: 2s, for: 3s, fault: partition, shape: halves, target: follower}
    - {at: 8s, for: 3s, fault: partition, shape: halves, target: follower}
    - {at: 14s, for: 3s, fault: partition, shape: halves, target: follower}
    - {at: 20s, for: 3s, fault: partition, shape: halves, target: follower}
    - {at: 26s, for: 3s, fault: partition, shape: halves, target: follower}
node:
  election-timeout: 500ms
  heartbeat: 50ms
plants: [P11]
expect: {operations: 1000, faults: 4}
