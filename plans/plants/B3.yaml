# Reproduces B3: the locked block is not stored.
#
# A decided block is written without a sync, because the stored locks make the nodes decide it again. All nodes lose power.
# With the bug none is locked afterwards, and they decide another block at that height.
version: 1
name: B3
protocol: tendermint
nodes: 4
time_limit: 20s
workload: {name: register, keys: 2, concurrency_per_key: 6, mix: {read: 1, write: 1}}
load: {concurrency: 8, rate: 8}
client: {operation_timeout: 500ms}
faults:
  events:
    - {at: 1s, every: 1500ms, for: 200ms, fault: power, target: all}
expect: {operations: 10, faults: 3}
plants: [B3]
