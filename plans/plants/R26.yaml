# Reproduces R26: a node that has lost its data votes under its old identity.
#
# n3 is down while n1 and n2 take writes. Then n1 goes down, n2 is emptied, and n3 returns. With the bug, these two
# elect a leader that lacks those writes. Without the bug, they wait for n1.
version: 1
name: R26
protocol: raft
nodes: 3
time_limit: 14s
workload: {name: register, keys: 6, mix: {read: 8, write: 1}}
load: {concurrency: 6, rate: 60}
faults:
  events:
    - {at: 1s, for: 6s, fault: kill, target: n3}
    - {at: 5s, for: 6s, fault: kill, target: n1}
    - {at: 6s, for: 500ms, fault: disk, shape: delete, target: n2, files: "*"}
node:
  election-timeout: 500ms
  heartbeat: 50ms
plants: [R26]
