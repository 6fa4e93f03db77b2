# Multi-Paxos under the five rounds of `ordeal tour`. The load is that of tour/raft.
version: 1
name: multipaxos
protocol: multipaxos
time_limit: 3m  # The load ends with the last round.
workload: {name: register, mix: {read: 1, write: 1}}
load: {concurrency: 10, rate: 100}
client: {operation_timeout: 1s}
faults:
  events:
    - {round: 1, at: 500ms, for: 4s, fault: partition, shape: halves, target: leader}
    - {round: 2, at: 500ms, for: 3s, fault: kill, target: leader}
    - {round: 3, at: 500ms, for: 1s, fault: clock, shape: jump-forward, target: leader}
    - {round: 4, at: 200ms, for: 2s, fault: gray, shape: slow-sync, delay: 150ms, target: majority}
    - {round: 5, at: 500ms, for: 3s, fault: pause, target: leader}
expect: {recovery: 30s}
