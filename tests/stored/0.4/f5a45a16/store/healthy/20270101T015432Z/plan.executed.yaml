version: 1
name: "healthy"
protocol: raft
nodes: 3
time_limit: 8s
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
    - {at: 1s, for: 2s, fault: dns, shape: fail, target: "n3", names: ["web"]}
    - {at: 4s, for: 2s, fault: request, shape: status, target: "n3", to: "web"}
node: {}
plants: []
expect: {operations: 5, faults: 2, recovery: 5s, every_node: true}
