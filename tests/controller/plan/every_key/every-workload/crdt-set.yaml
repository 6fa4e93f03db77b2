version: 1
name: crdt-set
protocol: crdt
nodes: 3
time_limit: 2s
workload: {name: crdt-set, keys: 2, elements_per_key: 64, size: 10}
load: {concurrency: 4, rate: 100}
