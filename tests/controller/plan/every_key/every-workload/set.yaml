version: 1
name: set
protocol: raft
nodes: 3
time_limit: 2s
workload: {name: set, keys: 2, elements_per_key: 64}
load: {concurrency: 4, rate: 100}
