# Brings out C9: what remembers a deletion is dropped after a while, not when every node has seen it.
#
# Half of the nodes are cut off for five seconds. Those that deleted a value have forgotten it when an older write arrives from the other side.
version: 1
name: C9
protocol: crdt
time_limit: 8s
workload: {name: crdt-register, writes_per_key: 8}
load: {concurrency: 15, rate: 200}
client: {operation_timeout: 1s, sticky: true}
faults:
  events:
    - {at: 1s, for: 5s, fault: partition, shape: halves, target: minority}
plants: [C9]
expect: {faults: 1}
