# Reproduces C6: when two writes have the same timestamp, each node keeps the one that it saw first.
#
# Many clients write to few keys, so two nodes write the same key within one millisecond.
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
