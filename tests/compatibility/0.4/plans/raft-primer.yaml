# The run of docs/guides/raft.md: an election, a few writes, and a leader that is cut off and replaced.
# Pre-vote and check-quorum are off, as in the Raft paper.
version: 1
name: raft-primer
seed: 1
nodes: 3
time_limit: 4s
workload: {name: register, keys: 1, concurrency_per_key: 3, mix: {read: 1, write: 9}}
load: {concurrency: 3, rate: 5}
client: {operation_timeout: 500ms, sticky: true}
node: {election-timeout: 300ms, heartbeat: 100ms, pre-vote: false, check-quorum: false}
faults:
  events:
    - {at: 1s, for: 2s, fault: partition, shape: isolate-one, target: leader}
expect: {operations: 5, faults: 1}
