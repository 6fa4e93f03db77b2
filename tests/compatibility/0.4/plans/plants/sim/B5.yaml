# Reproduces B5 in the simulator: votes count whichever block they name.
#
# When the twin n4 proposes, n1 and n2 get one block and n3 gets another. With the bug, each node counts all votes for the
# block that it has, and decides it. No fault is needed.
version: 1
name: B5
protocol: tendermint
nodes: 4
time_limit: 3s
workload: {name: register, keys: 2, concurrency_per_key: 6, mix: {read: 1, write: 1}}
load: {concurrency: 8, rate: 100}
client: {operation_timeout: 500ms}
node: {twins: n4, twin-sides: "n1,n2|n3"}
expect: {operations: 10}
plants: [B5]
