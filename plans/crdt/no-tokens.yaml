# The same as crdt/tokens, without session tokens. Every request is answered, but the session guarantees are violated.
# The run is invalid.
version: 1
name: no-tokens
protocol: crdt
time_limit: 15s
workload: {name: causal-session, writes_per_key: 256}
load: {concurrency: 20, rate: 200}
client: {operation_timeout: 1s, sticky: false, tokens: false}
faults:
  events:
    - {at: 2s, for: 3s, fault: partition, shape: halves, target: minority}
    - {at: 8s, for: 3s, fault: partition, shape: isolate-one, target: one}
