# If your program runs in real time, the last step runs the lab's own copy of this plan, with your program as `bin`.
version: 1
name: replication
nodes: 3
time_limit: 10s
load: {concurrency: 12, rate: 100}
client: {operation_timeout: 1s}
maelstrom:
  bin: ./node
  workload: lin-kv
  latency: 2ms
  strict: true
  node_names: [n1, n2, n3]
expect: {operations: 10}
faults:
  events:
    - {at: 1s, for: 7s, fault: packets, shape: duplicate, share: 10, target: all}
    - {at: 1s, for: 7s, fault: packets, shape: reorder, jitter: 20ms, target: all}
    - {at: 2s, for: 1500ms, fault: partition, shape: isolate-one, target: n1}
    - {at: 4s, for: 1500ms, fault: partition, shape: isolate-one, target: n2}
    - {at: 6s, for: 1500ms, fault: partition, shape: isolate-one, target: n3}
    - {at: 8s, for: 1s, fault: packets, shape: loss, target: one}
