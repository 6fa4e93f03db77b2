# Clients switch nodes on every request, across partitions. Their session tokens make a lagging node refuse the request
# instead of returning stale data. The run is valid.
version: 1
name: tokens
protocol: crdt
time_limit: 15s
workload: {name: causal-session, writes_per_key: 256}
load: {concurrency: 20, rate: 200}
client: {operation_timeout: 1s, sticky: false, tokens: true}
faults:
  events:
    - {at: 2s, for: 3s, fault: partition, shape: halves, target: minority}
    - {at: 8s, for: 3s, fault: partition, shape: isolate-one, target: one}
