# Reproduces P3 in the simulator: an acceptor compares an accept with the last accepted ballot, not with the promised
# one.
#
# The clock of the leader n1 is frozen, so it never notices that it is isolated.
#
# 1. n1 is isolated and proposes "apple". The message is held until the partition heals.
# 2. The others elect n2.
# 3. n1 can reach n3 again, but not n2. With the bug, n3 accepts "apple" despite its promise to n2, and n1 considers it
#    chosen.
# 4. n2 proposes "pear" in the same slot.
version: 1
name: P3
protocol: multipaxos
nodes: 3
time_limit: 12s
workload:
  name: script
  operations:
    - {at: 1800ms, client: 1, f: write, key: r1, value: "plum"}
    - {at: 2900ms, client: 0, f: write, key: r1, value: "apple"}
    - {at: 6500ms, client: 1, f: write, key: r1, value: "pear"}
    - {at: 10500ms, client: 1, f: read, key: r1}
load: {concurrency: 3}
client: {operation_timeout: 5s, sticky: true}
faults:
  events:
    - {at: 1s, for: 100ms, fault: transfer, target: n1}
    - {at: 2500ms, for: 7s, fault: clock, shape: freeze, target: n1}
    - {at: 2800ms, for: 2s, fault: partition, shape: isolate-one, target: n1}
    - {at: 4700ms, for: 4s, fault: partition, shape: bridge, target: n3}
node:
  election-timeout: 500ms
  heartbeat: 50ms
sim: {kept_by_cuts: 1000}
plants: [P3]
expect: {operations: 1, faults: 2}
