# A shrunk plan that reproduces R5, also on real nodes.
# fails with seed 1911: history linearizable: key "r6": p0 read -> nil (invoked at 1.960373s, ok at 1.961002s) cannot come next: it returned nil, but the register holds "34-1" from before these operations; no operation ever wrote nil
# shrunk to: 3 nodes, 1 fault, 3 operations
version: 1
name: R5
protocol: raft
nodes: 3
time_limit: 1510ms
seed: 1911
workload:
  name: script
  operations:
    - {at: 890ms, client: 1, f: write, key: "r6", value: "34-1"}
    - {at: 1270ms, client: 2, f: read, key: "r6"}
    - {at: 1360ms, client: 0, f: read, key: "r6"}
load:
  mode: closed
  concurrency: 3
  rate: 50
client:
  operation_timeout: 400ms
  attempt_timeout: 200ms
  retry: false
  sticky: true
faults:
  events:
    - {at: 0s, for: 1510ms, fault: partition, shape: isolate-one, target: "leader"}
node:
  check-quorum: "false"
  election-timeout: "500ms"
  heartbeat: "50ms"
plants: [R5]
expect: {operations: 0, faults: 0}
