# Reproduces R12: nodes vote without comparing logs.
#
# Each round has three steps.
#
# 1. Two nodes are partitioned away while the others commit writes. Without pre-vote, the two keep raising their term.
# 2. The leader is killed during the partition. The two remaining nodes are not a majority.
# 3. The partition heals before the leader is back. Two nodes have every committed entry, and two lack seconds of them
#    but have higher terms.
#
# One of the lagging nodes is likely to reach a majority first. With the bug it wins, and the acknowledged writes are
# lost.
version: 1
name: R12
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
    - {at: 2s, for: 3s, fault: partition, shape: halves, target: follower}
    - {at: 4s, for: 3s, fault: kill, target: leader}
    - {at: 10s, for: 3s, fault: partition, shape: halves, target: follower}
    - {at: 12s, for: 3s, fault: kill, target: leader}
    - {at: 18s, for: 3s, fault: partition, shape: halves, target: follower}
    - {at: 20s, for: 3s, fault: kill, target: leader}
    - {at: 26s, for: 3s, fault: partition, shape: halves, target: follower}
node:
  pre-vote: false
  election-timeout: 500ms
  heartbeat: 50ms
plants: [R12]
expect: {operations: 1000, faults: 4}
