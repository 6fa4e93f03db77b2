# Reproduces B1: the quorum is 2f + 1, whatever the number of nodes.
#
# Five nodes tolerate one liar, so the bug makes three a quorum. The links between n1, n2 and n3, n4 are cut, and each pair
# has a copy of the twin n5. Both sides decide their own blocks. Without the bug a quorum is four, and neither does.
version: 1
name: B1
protocol: tendermint
nodes: 5
time_limit: 6s
workload: {name: register, keys: 2, concurrency_per_key: 6, mix: {read: 1, write: 1}}
load: {concurrency: 8, rate: 100}
client: {operation_timeout: 500ms}
node: {twins: n5, twin-sides: "n1,n2|n3,n4"}
faults:
  events:
    - {at: 1s, for: 4s, fault: packets, shape: loss, share: 100%, target: "n1>n3,n1>n4,n2>n3,n2>n4,n3>n1,n3>n2,n4>n1,n4>n2"}
expect: {operations: 10}
plants: [B1]
