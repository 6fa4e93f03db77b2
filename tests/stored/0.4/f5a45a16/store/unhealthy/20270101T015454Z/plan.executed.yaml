version: 1
name: "unhealthy"
protocol: raft
nodes: 3
time_limit: 4s
stop_at_violation: false
seed: 1
# n1 is mailer-1
# n2 is web-1
# n3 is worker-1
system:
  folder: "../../../kiosk"
workload:
  name: requests
load:
  mode: closed
  concurrency: 2
  rate: 8
client:
  operation_timeout: 2s
  attempt_timeout: 1s
  retry: false
  sticky: true
  tokens: true
  nodes: "n2"
faults:
  events:
    - {at: 1s, for: 1s, fault: kill, target: "n3"}
node: {}
plants: []
expect: {operations: 5, faults: 1, recovery: 5s, every_node: true}
