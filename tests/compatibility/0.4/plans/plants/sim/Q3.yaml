# Reproduces Q3 in the simulator: a restarted writer reuses a stamp.
#
# n1 loses power while it writes "a", so only n2 stores that value. After its restart n1 writes "b" without hearing from n2.
# With the bug both values have the same stamp. Neither replaces the other, and reads alternate between them.
version: 1
name: Q3
protocol: quorum
nodes: 3
time_limit: 5s
workload:
  name: script
  operations:
    - {at: 1s, client: 0, f: write, key: r1, value: "a"}
    - {at: 2500ms, client: 0, f: write, key: r1, value: "b"}
    - {at: 3500ms, client: 1, f: read, key: r1}
    - {at: 4s, client: 0, f: read, key: r1}
    - {at: 4500ms, client: 1, f: read, key: r1}
load: {concurrency: 2}
client: {operation_timeout: 500ms}
faults:
  events:
    - {at: 500ms, for: 1s, fault: partition, shape: isolate-one, target: n3}
    - {when: before-sync, node: n1, at: 900ms, for: 200ms, fault: power, target: n1}
    - {at: 2s, for: 1s, fault: partition, shape: isolate-one, target: n2}
plants: [Q3]
