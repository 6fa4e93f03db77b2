# Reproduces H1: a quorum has one vote too few.
#
# The links between n1, n2 and n3, n4 are cut. With the bug, each half is a quorum, and decides its own blocks.
version: 1
name: H1
protocol: hotstuff
nodes: 4
time_limit: 6s
workload: {name: register, keys: 2, concurrency_per_key: 6, mix: {read: 1, write: 1}}
load: {concurrency: 8, rate: 100}
client: {operation_timeout: 500ms}
faults:
  events:
    - {at: 1s, for: 4s, fault: packets, shape: loss, share: 100%, target: "n1>n3,n1>n4,n2>n3,n2>n4,n3>n1,n3>n2,n4>n1,n4>n2"}
expect: {operations: 10}
plants: [H1]
