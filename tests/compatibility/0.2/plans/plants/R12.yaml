# Brings out R12: votes are given without comparing logs.
#
# Each round: (1) two nodes are cut off while the others commit writes; without pre-vote they stand again and again and raise
# their term. (2) The leader is killed while the cut is still there: the two that are left are no majority. (3) The cut heals
# before the leader is back. Of four nodes two have all that was committed and two lack seconds of it, with the higher terms: one
# of these is likely to be the first whom a majority hears. With the bug it wins, and what was acknowledged meanwhile is gone.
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
