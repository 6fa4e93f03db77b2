# Redlock without fencing under the five rounds of `ordeal tour`. The paused holder writes after its lock has
# expired, and an update is lost.
version: 1
name: redlock-unfenced
protocol: redlock
time_limit: 3m  # The load ends with the last round.
workload: {name: lock, keys: 2, extensions_max: 0}
load: {concurrency: 4, rate: 100}
lock: {ttl: 800ms, fencing: none, server_timeout: 500ms}
client: {operation_timeout: 1s}
faults:
  events:
    - {round: 1, at: 500ms, for: 4s, fault: partition, shape: halves, target: client}
    - {round: 2, at: 500ms, for: 3s, fault: kill, target: one}
    - {round: 3, at: 500ms, for: 1s, fault: clock, shape: jump-forward, target: one}
    - {round: 4, at: 200ms, for: 2s, fault: gray, shape: slow-sync, delay: 150ms, target: majority}
    - {round: 5, at: 500ms, for: 3s, fault: pause, target: client}
expect: {recovery: 30s}
