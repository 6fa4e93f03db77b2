# Reproduces P13 in the simulator: a membership change takes effect at once, not one window later.
#
# The leader n1 is asked to remove the two other nodes. It is isolated as soon as the change is chosen, before it can
# tell them. With the bug it is the only voter from the next slot on, so it chooses values and answers alone. The others
# have accepted the change but do not know that it is chosen. They elect a leader under the old membership, which
# proposes other commands in the following slots. Without the bug, n1 needs one of them for a whole window of slots.
version: 1
name: P13
protocol: multipaxos
nodes: 3
time_limit: 14s
workload:
  name: register
  keys: 5
  operations_per_key: 600
  concurrency_per_key: 4
  mix: {read: 3, write: 5, cas: 2}
load: {concurrency: 15, rate: 300}
client: {operation_timeout: 1s, sticky: true}
faults:
  events:
    - {at: 1s, for: 100ms, fault: transfer, target: n1}
    - {at: 3s, for: 8s, fault: members, shape: remove, target: "n2,n3"}
    - {when: members-changed, at: 3s, for: 4s, fault: partition, shape: isolate-one, target: that-node}
node:
  election-timeout: 500ms
  heartbeat: 50ms
sim: {delay: [5ms, 10ms]}
plants: [P13]
expect: {operations: 100, faults: 2}
