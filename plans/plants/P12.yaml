# Reproduces P12: a new leader treats compacted slots as empty.
#
# This is like P7.yaml, but with short logs. When the two lagging nodes return, the others have compacted the slots that
# they lack. If one of the two becomes the leader, it learns where the others' logs begin. With the bug it proposes in
# the slots before that point and answers clients. Those writes are lost when its snapshot arrives.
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
