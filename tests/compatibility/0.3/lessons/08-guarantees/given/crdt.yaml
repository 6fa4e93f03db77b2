version: 1
name: crdt
protocol: crdt
time_limit: 4s
workload: {name: causal-register, keys: 2}
load: {concurrency: 5, rate: 40}
client: {operation_timeout: 500ms}
faults:
  events:
    - {at: 500ms, for: 3s, fault: partition, shape: halves, target: "n1,n2"}
expect: {operations: 10}
