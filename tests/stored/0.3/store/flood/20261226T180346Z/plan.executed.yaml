version: 1
name: "flood"
protocol: raft
nodes: 2
time_limit: 1s
stop_at_violation: false
seed: 1
maelstrom:
  bin: "maelstrom/flood.py"
  args: []
  workload: broadcast
  node_names: []
  rate_per: 1s
  topology: line
  latency: 0s
  latency_dist: constant
  init_timeout: 10s
  final_wait: 200ms
  consistency_models: ["strict-serializable"]
  key_count: 10
  max_txn_length: 4
  max_writes_per_key: 16
  availability: 0
  strict: false
  max_msgs_per_op: 0
  max_median_latency: 0s
  max_latency: 0s
  log_stderr: false
  log_net_send: false
  log_net_recv: false
load:
  mode: closed
  concurrency: 2
  rate: 15
client:
  operation_timeout: 5s
  attempt_timeout: 1s
  retry: false
  sticky: true
  tokens: true
faults:
  events:
    - {at: 200ms, for: 500ms, fault: partition, shape: isolate-one, target: "n1"}
node: {}
plants: []
expect: {operations: 1, faults: 1, recovery: 15s}
