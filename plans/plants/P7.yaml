# Reproduces P7: a promise omits the slots that are already chosen.
#
# Each round has three steps.
#
# 1. Two nodes are partitioned away while the others choose hundreds of slots.
# 2. The leader is killed during the partition. The two remaining nodes are not a majority.
# 3. The partition heals before the leader is back. Any of the four may lead, because phase 1 supplies its missing
#    slots.
#
# With the bug, phase 1 does not supply them. A lagging leader treats those slots as empty and proposes other commands,
# and the others accept them for slots that they have already executed.
version: 1
name: P7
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
plants: [P7]
expect: {operations: 1000, faults: 6}
