# A shrunk plan that reproduces R19, also on real nodes.
# fails with seed 8916: history linearizable: key "r6": p3 read -> "1-5" (invoked at 2.119192s, ok at 2.120045s) cannot come next: it returned "1-5", but the register holds nil from the beginning; only a failed operation ever wrote "1-5"
# shrunk to: 2 nodes, 1 fault, 2 operations
version: 1
name: R19
protocol: raft
nodes: 2
time_limit: 1s
seed: 8916
workload:
  name: script
  operations:
    - {at: 400ms, client: 3, f: cas, key: "r6", value: [~, "19-6"]}
    - {at: 440ms, client: 1, f: cas, key: "r6", value: ["19-6", "1-5"]}
load:
  mode: closed
  concurrency: 4
  rate: 500
client:
  operation_timeout: 5s
  attempt_timeout: 1s
  retry: false
  sticky: true
faults:
  events:
    - {at: 0s, for: 730ms, fault: partition, shape: isolate-one, target: "leader"}
node:
  check-quorum: "true"
  election-timeout: "500ms"
plants: [R19]
expect: {operations: 0, faults: 0}
