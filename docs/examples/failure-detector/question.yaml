# Copy this folder, add lessons/node.py to it, and run: ordeal experiment question.yaml
version: 1
name: detector
question: Does a healthy peer escape suspicion?
runs: 6
plan:
  nodes: 2
  time_limit: 10s
  maelstrom: {bin: ., workload: none, latency: 50ms, latency_dist: exponential}
factors:
  maelstrom.args: [0.15, 1]
checks:
  - {measure: own, name: suspected, of: sum, most: 0}
