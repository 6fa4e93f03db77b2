# A shrunk plan that reproduces R22, also on real nodes.
# fails with seed 2999: history linearizable: key "r7": p3 read -> nil (invoked at 1.722157s, ok at 1.723132s) cannot come next: it returned nil, but the register holds "0-4" since p0 write "0-4" (invoked at 1.464783s, ok at 1.466775s); no operation ever wrote nil
# shrunk to: 4 nodes, 1 fault, 1 operation
version: 1
name: R22
protocol: raft
nodes: 4
time_limit: 1s
seed: 2999
workload:
  name: script
  operations:
    - {at: 763ms, client: 0, f: write, key: "r7", value: "0-4"}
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
    - {at: 0s, for: 904ms, fault: partition, shape: halves, target: "n1,n2"}
node:
  election-timeout: "500ms"
plants: [R22]
expect: {operations: 0, faults: 0}
