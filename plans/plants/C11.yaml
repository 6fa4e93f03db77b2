# Reproduces C11: removing an element also removes additions that the remover had not seen.
#
# One side of a partition adds an element again while the other side removes it. After the heal, the side that receives
# the removal last loses the element.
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
