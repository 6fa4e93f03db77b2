# Reproduces L3: the client needs only a majority of the servers that answered.
#
# One client reaches two of five servers and takes the lock, while another gets it from the other three.
version: 1
name: L3
protocol: redlock
nodes: 5
time_limit: 6s
workload: {name: lock, keys: 1, extensions_max: 0}
load: {concurrency: 2, rate: 30}
client: {operation_timeout: 1s}
lock: {ttl: 500ms, work: 20ms, server_timeout: 100ms, retry_delay: 10ms}
plants: [L3]
faults:
  events:
    - {at: 200ms, for: 5s, fault: partition, shape: halves, target: client-holding}
expect: {operations: 3}
