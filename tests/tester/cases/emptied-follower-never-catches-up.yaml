# The built-in store repairs itself, so damaged files do not excuse a node that never serves again.
# expect: invalid
# says: had to repair itself
# sample: yes
version: 1
seed: 1
protocol: raft
plants: [R27]
nodes: 3
time_limit: 7s
workload: {name: register, keys: 8}
load: {concurrency: 6, rate: 100}
expect: {recovery: 2s, operations: 5}
faults: {events: [{at: 2s, for: 500ms, fault: disk, shape: delete, target: follower, files: "*"}]}
