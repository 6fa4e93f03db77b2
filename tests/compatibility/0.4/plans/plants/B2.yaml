# Reproduces B2: votes are counted, not voters.
#
# Four nodes are split into two pairs. Each node resends its votes while the height stalls. With the bug these add up to a
# quorum, and both pairs decide their own blocks.
version: 1
name: B2
protocol: tendermint
nodes: 4
time_limit: 10s
workload: {name: register, keys: 2, concurrency_per_key: 6, mix: {read: 1, write: 1}}
load: {concurrency: 8, rate: 100}
client: {operation_timeout: 500ms}
faults:
  events:
    - {at: 1s, for: 7s, fault: partition, shape: halves, target: "n1,n2"}
expect: {operations: 10}
plants: [B2]
