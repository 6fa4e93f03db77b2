version: 1
name: crdt-map
protocol: crdt
nodes: 3
time_limit: 2s
workload: {name: crdt-map, keys: 2, fields: 6}
load: {concurrency: 4, rate: 100}
