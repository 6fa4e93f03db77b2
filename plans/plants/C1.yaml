# Reproduces C1: a restarted node reuses its actor id, and sends updates before they are durable.
#
# A node with a slow disk is killed while it writes. After the restart it reuses the ids of updates that it had sent but
# not stored. The other nodes treat the new updates as duplicates.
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
