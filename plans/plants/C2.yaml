# Reproduces C2: merging two states keeps an element that one of them has removed.
#
# Each node retains only twenty updates, so a node that was down for two seconds receives the full state. It keeps the
# elements that the others removed in the meantime.
version: 1
name: C2
protocol: crdt
time_limit: 8s
workload: {name: crdt-set}
load: {concurrency: 15, rate: 200}
client: {operation_timeout: 1s, sticky: true}
faults:
  events:
    - {at: 1s, for: 2s, fault: kill, target: one}
    - {at: 5s, for: 2s, fault: kill, target: one}
node: {snapshot-keep: 20}
plants: [C2]
expect: {faults: 1}
