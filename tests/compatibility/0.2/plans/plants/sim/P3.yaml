# Brings out P3, in the simulator: an accept is compared with the ballot that was accepted last, not with the one that was promised.
#
# n1 leads, and its clock stands still: it never notices that it is alone. (1) It is cut off and proposes "apple"; that message is kept until
# the cut is over. (2) The others elect one of themselves. (3) n1 can talk to n3 again, and to n2 not. With the bug n3 accepts "apple",
# although it has promised the ballot of n2, and n1 takes it for chosen. (4) n2 proposes "pear" in the same slot.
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
