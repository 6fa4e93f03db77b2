# Brings out C11: removing an element also removes additions that the remover had not seen.
#
# One side of a partition adds an element again that the other removes. After it the one that hears of the removal last has lost it.
version: 1
name: C11
protocol: crdt
time_limit: 8s
workload: {name: crdt-set, keys: 8, elements_per_key: 64}
load: {concurrency: 15, rate: 300}
client: {operation_timeout: 1s, sticky: true}
faults:
  events:
    - {at: 1s, for: 2s, fault: partition, shape: halves, target: minority}
    - {at: 5s, for: 2s, fault: partition, shape: halves, target: minority}
plants: [C11]
expect: {faults: 1}
