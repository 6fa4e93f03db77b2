# Brings out P11: so many promises are enough to lead as are left when a quorum has accepted.
#
# Three of five choose a value, so that with the bug two are enough to lead. Two followers are cut off: one of them gets the promise of the
# other and leads, without a quorum to choose anything. When the cut heals its ballot is the highest, and nobody has told it what
# was chosen meanwhile: it proposes its clients' commands in slots that the others executed seconds ago.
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
