# Reproduces L8: the fencing token is not written back to the servers.
#
# Failed attempts raise the counters of only n1 and n2. Tokens follow those counters, and go backwards when the two
# nodes are down.
version: 1
name: L8
protocol: redlock
nodes: 5
time_limit: 4s
workload: {name: lock, keys: 1, extensions_max: 0}
load: {concurrency: 2, rate: 40}
client: {operation_timeout: 1s}
lock: {ttl: 500ms}
plants: [L8]
faults:
  events:
    - {at: 0s, for: 1s, fault: partition, shape: halves, target: clients}
    - {at: 2s, for: 1500ms, fault: pause, target: "n1,n2"}
expect: {operations: 3}
