# Brings out C13: a node does not look at what a client has seen elsewhere.
#
# Clients ask another node each time, while some nodes are cut off for a while: a client does not find what it has just written.
version: 1
name: C13
protocol: crdt
time_limit: 8s
workload: {name: causal-register}
load: {concurrency: 15, rate: 200}
client: {operation_timeout: 1s, sticky: false}
faults:
  events:
    - {at: 1s, for: 2s, fault: partition, shape: halves, target: minority}
    - {at: 5s, for: 2s, fault: partition, shape: halves, target: minority}
plants: [C13]
expect: {faults: 1}
