# Brings out C1: a node goes on under its old name after a restart, and tells others of updates before they are on its disk.
#
# A node with a slow disk is killed in the midst of its writes. What the others had heard of and it had not yet written it makes a second time,
# with other values, and the others take them for known.
version: 1
name: C1
protocol: crdt
time_limit: 8s
workload: {name: crdt-counter}
load: {concurrency: 15, rate: 300}
client: {operation_timeout: 1s, sticky: true}
faults:
  events:
    - {at: 0.5s, for: 7s, fault: disk, shape: slow, target: n1}
    - {at: 2s, for: 500ms, fault: kill, target: n1}
    - {at: 4s, for: 500ms, fault: kill, target: n1}
    - {at: 6s, for: 500ms, fault: kill, target: n1}
plants: [C1]
expect: {faults: 1}
