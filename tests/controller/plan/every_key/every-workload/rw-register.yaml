version: 1
name: rw-register
protocol: raft
nodes: 3
time_limit: 2s
workload: {name: rw-register, keys: 4, writes_per_key: 32, steps_max: 3}
load: {concurrency: 4, rate: 100}
