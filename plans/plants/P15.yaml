# Reproduces P15: a pre-empted proposer prepares again at once, without backing off.
#
# A follower is isolated, and with the bug it prepares ever higher ballots. After the heal it pre-empts the leader. The
# leader prepares a higher ballot and pre-empts the follower, and so on.
version: 1
name: P15
protocol: multipaxos
time_limit: 24s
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
    - {at: 2s, for: 2s, fault: partition, shape: isolate-one, target: follower}
node:
  election-timeout: 500ms
  heartbeat: 50ms
plants: [P15]
expect: {operations: 100, faults: 1, recovery: 10s}
