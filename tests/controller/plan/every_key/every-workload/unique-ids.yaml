version: 1
name: unique-ids
protocol: single-copy
nodes: 3
time_limit: 2s
workload: {name: unique-ids}
load: {concurrency: 4, rate: 100}
