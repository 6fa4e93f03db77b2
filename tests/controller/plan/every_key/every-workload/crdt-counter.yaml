version: 1
name: crdt-counter
protocol: crdt
nodes: 3
time_limit: 2s
workload: {name: crdt-counter, keys: 2, additions_per_key: 64}
load: {concurrency: 4, rate: 100}
