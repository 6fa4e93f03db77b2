# Brings out C2: merging two states keeps what only one has, also when the other has seen and removed it.
#
# Each node keeps only twenty updates, so that a node that was down for two seconds gets the whole state. What the others have removed
# meanwhile stays with it.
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
