# Reproduces C10: a multi-value register keeps only the last of several concurrent writes.
#
# Both sides of a partition write the same keys. After the heal, each side has only the other side's values.
version: 1
name: C10
protocol: crdt
time_limit: 8s
workload: {name: crdt-register, writes_per_key: 16}
load: {concurrency: 15, rate: 200}
client: {operation_timeout: 1s, sticky: true}
faults:
  events:
    - {at: 1s, for: 2s, fault: partition, shape: halves, target: minority}
    - {at: 5s, for: 2s, fault: partition, shape: halves, target: minority}
node: {registers: siblings}
plants: [C10]
expect: {faults: 1}
