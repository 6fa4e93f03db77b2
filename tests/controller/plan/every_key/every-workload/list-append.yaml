version: 1
name: list-append
protocol: raft
nodes: 3
time_limit: 2s
workload: {name: list-append, keys: 4, appends_per_key: 32, steps_max: 3}
load: {concurrency: 4, rate: 100}
