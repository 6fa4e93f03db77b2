# Empties each of five nodes in turn, under load and partitions. Every node must be repaired, and no write lost.
version: 1
name: wipes
nodes: 5
time_limit: 48s
workload: {name: register, keys: 8}
load: {concurrency: 10, rate: 200}
faults:
  events:
    - {at: 3s, every: 8s, for: 3s, fault: partition, shape: isolate-one, target: leader}
    - {at: 4s, for: 500ms, fault: disk, shape: delete, target: n1, files: "*"}
    - {at: 12s, for: 500ms, fault: disk, shape: delete, target: n2, files: "*"}
    - {at: 20s, for: 500ms, fault: disk, shape: delete, target: n3, files: "*"}
    - {at: 28s, for: 500ms, fault: disk, shape: delete, target: n4, files: "*"}
    - {at: 36s, for: 500ms, fault: disk, shape: delete, target: n5, files: "*"}
