# If your program runs in real time, the last step runs the lab's own copy of this plan, with your program as `bin`.
version: 1
name: shards
nodes: 3
time_limit: 8s
load: {concurrency: 40, rate: 800}
client: {operation_timeout: 1s}
maelstrom:
  bin: ./node
  workload: lin-kv
  strict: true
  node_names: [n1, n2, n3]
expect: {operations: 10}
faults:
  events:
    - {at: 0s, for: 8s, fault: packets, shape: duplicate, target: all}
    - {at: 0s, for: 2s, fault: packets, shape: reorder, target: all}
    - {at: 1s, for: 1s, fault: partition, shape: isolate-one, target: one}
    - {at: 3s, for: 300ms, fault: kill, target: one}
    - {at: 5s, for: 300ms, fault: kill, target: all}
