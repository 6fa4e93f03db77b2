# Reproduces C9: tombstones are dropped before every node has seen them.
#
# Half of the nodes are partitioned away for five seconds. The nodes that deleted a value have dropped its tombstone
# when an older write arrives from the other side.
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
