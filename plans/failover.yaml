# Isolates, kills or pauses the leader until another node takes over. Use it for systems that need several seconds to
# fail over, as in `ordeal run --system postgresql --plan failover`.
version: 1
name: failover
nodes: 3
time_limit: 80s
load: {concurrency: 10, rate: 200}
client: {operation_timeout: 2s}
faults:
  events:
    - {at: 5s, for: 14s, fault: partition, shape: isolate-one, target: leader}
    - {at: 35s, for: 12s, fault: kill, target: leader}
    - {at: 60s, for: 12s, fault: partition, shape: isolate-one, target: leader}
expect: {operations: 500, recovery: 30s}
