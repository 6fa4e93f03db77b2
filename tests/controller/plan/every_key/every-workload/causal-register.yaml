version: 1
name: causal-register
protocol: crdt
nodes: 3
time_limit: 2s
workload: {name: causal-register, keys: 4, writes_per_key: 32}
load: {concurrency: 4, rate: 100}
