# Brings out C6: of two writes with the same stamp each node keeps the one that it had.
#
# Many clients write few keys, so that two nodes do it within the same millisecond.
version: 1
name: C6
protocol: crdt
time_limit: 8s
workload: {name: crdt-register, keys: 1, writes_per_key: 4}
load: {concurrency: 15, rate: 600}
client: {operation_timeout: 1s, sticky: true}
faults:
  events:
    - {at: 1s, for: 2s, fault: partition, shape: halves, target: minority}
    - {at: 5s, for: 2s, fault: partition, shape: halves, target: minority}
plants: [C6]
expect: {faults: 1}
