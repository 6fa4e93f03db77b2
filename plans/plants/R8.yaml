# Reproduces R8: a leader keeps its lease during a leadership transfer.
#
# In each round the leader n1 gets a one-way partition. If it can send but not receive, it transfers leadership to n2
# and never learns of the election. The others elect n2 without waiting for the lease to expire, and a client writes
# there. With the bug, n1 serves reads from its lease for almost another election timeout. The direction of the
# partition is random. In the other direction, n1 cannot transfer leadership.
version: 1
name: R8
time_limit: 30s
workload:
  name: script
  operations:
    - {at: 2500ms, client: 1, f: write, key: r1, value: "before-1"}
    - {at: 2700ms, client: 2, f: read, key: r1}
    - {at: 4200ms, client: 1, f: write, key: r1, value: "after-1"}
    - {at: 4300ms, client: 0, f: read, key: r1}
    - {at: 4550ms, client: 0, f: read, key: r1}
    - {at: 4800ms, client: 0, f: read, key: r1}
    - {at: 5050ms, client: 0, f: read, key: r1}
    - {at: 9500ms, client: 2, f: read, key: r1}
    - {at: 12500ms, client: 1, f: write, key: r1, value: "before-2"}
    - {at: 12700ms, client: 2, f: read, key: r1}
    - {at: 14200ms, client: 1, f: write, key: r1, value: "after-2"}
    - {at: 14300ms, client: 0, f: read, key: r1}
    - {at: 14550ms, client: 0, f: read, key: r1}
    - {at: 14800ms, client: 0, f: read, key: r1}
    - {at: 15050ms, client: 0, f: read, key: r1}
    - {at: 19500ms, client: 2, f: read, key: r1}
    - {at: 22500ms, client: 1, f: write, key: r1, value: "before-3"}
    - {at: 22700ms, client: 2, f: read, key: r1}
    - {at: 24200ms, client: 1, f: write, key: r1, value: "after-3"}
    - {at: 24300ms, client: 0, f: read, key: r1}
    - {at: 24550ms, client: 0, f: read, key: r1}
    - {at: 24800ms, client: 0, f: read, key: r1}
    - {at: 25050ms, client: 0, f: read, key: r1}
    - {at: 29500ms, client: 2, f: read, key: r1}
load: {concurrency: 5}
client: {operation_timeout: 3s, sticky: true}
faults:
  events:
    - {at: 1000ms, for: 100ms, fault: transfer, target: n1}
    - {at: 3000ms, for: 4s, fault: partition, shape: one-way, target: n1}
    - {at: 3500ms, for: 100ms, fault: transfer, target: n2}
    - {at: 11000ms, for: 100ms, fault: transfer, target: n1}
    - {at: 13000ms, for: 4s, fault: partition, shape: one-way, target: n1}
    - {at: 13500ms, for: 100ms, fault: transfer, target: n2}
    - {at: 21000ms, for: 100ms, fault: transfer, target: n1}
    - {at: 23000ms, for: 4s, fault: partition, shape: one-way, target: n1}
    - {at: 23500ms, for: 100ms, fault: transfer, target: n2}
node:
  election-timeout: 3s
  heartbeat: 200ms
  read-mode: lease
plants: [R8]
expect: {operations: 8, faults: 3}
