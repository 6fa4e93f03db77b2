# Brings out P12: a new leader takes slots that an acceptor has cut from its log for free.
#
# As P7, but the logs are short: when the two nodes that were cut off come back, what they lack is no longer in the others' logs, only in
# their state. One of the two that leads first is told from which slot on the others still have something. With the bug it takes what is
# before that for free, proposes there and answers clients, until the snapshot that it needs arrives and takes their writes away.
version: 1
name: P12
protocol: multipaxos
time_limit: 30s
workload:
  name: register
  keys: 6
  operations_per_key: 600
  concurrency_per_key: 4
  mix: {read: 5, write: 2, cas: 3}
load: {concurrency: 15, rate: 400}
client: {operation_timeout: 1s, attempt_timeout: 400ms, sticky: true}
faults:
  events:
    - {at: 1500ms, for: 1500ms, fault: partition, shape: halves, target: follower}
    - {at: 2500ms, for: 2s, fault: kill, target: leader}
    - {at: 6200ms, for: 1500ms, fault: partition, shape: halves, target: follower}
    - {at: 7200ms, for: 2s, fault: kill, target: leader}
    - {at: 10900ms, for: 1500ms, fault: partition, shape: halves, target: follower}
    - {at: 11900ms, for: 2s, fault: kill, target: leader}
    - {at: 15600ms, for: 1500ms, fault: partition, shape: halves, target: follower}
    - {at: 16600ms, for: 2s, fault: kill, target: leader}
    - {at: 20300ms, for: 1500ms, fault: partition, shape: halves, target: follower}
    - {at: 21300ms, for: 2s, fault: kill, target: leader}
    - {at: 25000ms, for: 1500ms, fault: partition, shape: halves, target: follower}
    - {at: 26000ms, for: 2s, fault: kill, target: leader}
node:
  election-timeout: 500ms
  heartbeat: 50ms
  snapshot-every: 100
  snapshot-keep: 10
plants: [P12]
expect: {operations: 1000, faults: 6}
