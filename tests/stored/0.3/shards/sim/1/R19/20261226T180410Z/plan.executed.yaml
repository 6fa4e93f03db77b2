version: 1
name: "R19"
protocol: raft
nodes: 2
time_limit: 1s
stop_at_violation: false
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
  tokens: true
faults:
  events:
    - {at: 0s, for: 730ms, fault: partition, shape: isolate-one, target: "leader"}
node:
  check-quorum: "true"
  election-timeout: "500ms"
plants: [R19]
expect: {operations: 0, faults: 0, recovery: 15s}
