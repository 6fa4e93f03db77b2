version: 1
name: crdt
protocol: crdt
nodes: 3
time_limit: 2s
seed: 7
workload: {name: crdt-set, keys: 1}
load: {concurrency: 3, rate: 20}
faults:
  events:
    - {at: 300ms, for: 800ms, fault: partition, shape: isolate-one, target: n1}
expect: {operations: 10}
