# CRDT registers under the five rounds of `ordeal tour`. No node leads, so the faults target any node.
version: 1
name: crdt
protocol: crdt
time_limit: 3m  # The load ends with the last round.
workload: {name: causal-register}
load: {concurrency: 10, rate: 100}
client: {operation_timeout: 1s}
faults:
  events:
    - {round: 1, at: 500ms, for: 4s, fault: partition, shape: halves, target: one}
    - {round: 2, at: 500ms, for: 3s, fault: kill, target: one}
    - {round: 3, at: 500ms, for: 1s, fault: clock, shape: jump-forward, target: one}
    - {round: 4, at: 200ms, for: 2s, fault: gray, shape: slow-sync, delay: 150ms, target: majority}
    - {round: 5, at: 500ms, for: 3s, fault: pause, target: one}
expect: {recovery: 30s}
