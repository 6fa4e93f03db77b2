# Reproduces P2 in the simulator: phase 1 adopts the first value that it receives for a slot, not the one with the
# highest ballot.
#
# 1. The leader n1 is isolated and accepts "apple", which no other node sees.
# 2. The others elect a leader. It gets "pear" or "fig" chosen in the same slot, and is isolated before it can announce
#    that.
# 3. n1 returns and leads again. It sees its own "apple" first, and then the third node's value with a higher ballot.
#
# With the bug, n1 proposes "apple".
version: 1
name: P2
protocol: multipaxos
nodes: 3
time_limit: 12s
workload:
  name: script
  operations:
    - {at: 1800ms, client: 1, f: write, key: r1, value: "plum"}
    - {at: 2900ms, client: 0, f: write, key: r1, value: "apple"}
    - {at: 6000ms, client: 1, f: write, key: r1, value: "pear"}
    - {at: 6000ms, client: 2, f: write, key: r2, value: "fig"}
    - {at: 10500ms, client: 0, f: read, key: r1}
load: {concurrency: 3}
client: {operation_timeout: 1s, sticky: true}
faults:
  events:
    - {at: 1s, for: 100ms, fault: transfer, target: n1}
    - {at: 2800ms, for: 3400ms, fault: partition, shape: isolate-one, target: n1}
    - {when: entry-committed, node: leader, at: 5900ms, for: 4s, fault: partition, shape: isolate-one, target: that-node}
node:
  election-timeout: 500ms
  heartbeat: 50ms
plants: [P2]
expect: {operations: 1, faults: 3}
