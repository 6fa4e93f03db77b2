# Reproduces L9: the resource checks the token and writes the value in separate requests.
#
# This is ../locks/pause.yaml with fencing, which should reject the late write.
version: 1
name: L9
protocol: redlock
nodes: 5
time_limit: 3s
workload: {name: lock, keys: 1, extensions_max: 0}
load: {concurrency: 2, rate: 40}
client: {operation_timeout: 1s}
lock: {ttl: 800ms, server_timeout: 500ms}
plants: [L9]
faults:
  events:
    - {at: 200ms, for: 2s, fault: pause, target: client}
expect: {operations: 3}
