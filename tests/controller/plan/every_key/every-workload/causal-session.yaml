version: 1
name: causal-session
protocol: crdt
nodes: 3
time_limit: 2s
workload: {name: causal-session, keys: 4, writes_per_key: 32, steps_max: 3}
load: {concurrency: 4, rate: 100}
