# If your program runs in real time, the last step runs the lab's own copy of this plan, with your program as `bin`.
version: 1
name: members
nodes: 5
time_limit: 10s
load: {concurrency: 20, rate: 100}
client: {operation_timeout: 1s}
maelstrom:
  bin: ./node
  workload: lin-kv
  latency: 2ms
  strict: true
  node_names: [n1, n2, n3, n4, n5]
expect: {operations: 10}
faults:
  events:
    - {at: 3s, for: 1s, fault: partition, shape: isolate-one, target: one}
    - {at: 6s, for: 300ms, fault: kill, target: all}
