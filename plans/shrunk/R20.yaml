# A shrunk plan that reproduces R20, also on real nodes.
# fails with seed 6901: history linearizable: key "r2": p3 read -> nil (invoked at 1.818790s, ok at 1.819596s) cannot come next: it returned nil, but the register holds "19-5" from before these operations; no operation ever wrote nil
# shrunk to: 3 nodes, 1 fault, 3 operations
version: 1
name: R20
protocol: raft
nodes: 3
time_limit: 1s
seed: 6901
workload:
  name: script
  operations:
    - {at: 0s, client: 1, f: write, key: "r4", value: "15-4"}
    - {at: 100ms, client: 0, f: cas, key: "r2", value: [~, "19-5"]}
    - {at: 300ms, client: 0, f: cas, key: "r4", value: ["15-4", "14-4"]}
load:
  mode: closed
  concurrency: 2
  rate: 50
client:
  operation_timeout: 1s
  attempt_timeout: 400ms
  retry: false
  sticky: true
faults:
  events:
    - {at: 0s, for: 800ms, fault: partition, shape: isolate-one, target: "leader"}
node:
  election-timeout: "500ms"
  heartbeat: "50ms"
plants: [R20]
expect: {operations: 0, faults: 0}
