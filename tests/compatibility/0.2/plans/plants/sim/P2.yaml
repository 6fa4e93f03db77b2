# Brings out P2, in the simulator: phase 1 takes the first value that it hears for a slot, not the one of the highest ballot.
#
# (1) n1 leads, is cut off and accepts "apple", which nobody else hears of. (2) The others elect one of themselves, which has "pear" or "fig"
# accepted by the third node in the same slot, and is cut off before it can say that this is chosen. (3) n1 is back. When it leads next, it
# has heard of "apple" first, and of the other, by a higher ballot, from the third node. With the bug it proposes "apple".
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
