version: 1
name: long-fork
protocol: raft
nodes: 3
time_limit: 2s
workload: {name: long-fork, groups: 2, keys_per_group: 2, operations_per_group: 16}
load: {concurrency: 4, rate: 100}
