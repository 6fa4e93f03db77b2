version: 1
name: queue
protocol: raft
nodes: 3
time_limit: 2s
workload: {name: queue, keys: 1, length_max: 16}
load: {concurrency: 4, rate: 100}
