# Short, frequent faults under a load that is mostly writes. README.md explains the choices.
version: 1
name: store-random
system: {folder: store}
nodes: 3
time_limit: 30s
workload: {name: register, keys: 16, mix: {read: 3, write: 6, cas: 1}}
load: {concurrency: 12, rate: 600}
client: {operation_timeout: 500ms}
faults:
  random:
    kinds: [kill, kill, kill, power, power, partition, pause]
    shapes: [isolate-one, isolate-one, one-way, bridge]
    targets: [leader, leader, follower, follower, all, all]
    gap: [500ms, 1500ms]
    duration: [100ms, 1s]
  events:
    # Crashes during recovery, during the catch-up after it, and right after an election.
    - {when: node-started, at: 4s, for: 100ms, fault: kill, target: that-node}
    - {when: node-started, at: 12s, after: 50ms, for: 100ms, fault: kill, target: that-node}
    - {when: node-started, at: 20s, after: 150ms, for: 100ms, fault: power, target: that-node}
    - {when: leader-elected, at: 16s, for: 100ms, fault: kill, target: that-node}
    # Two faults that overlap the random ones.
    - {at: 8s, for: 1500ms, fault: partition, shape: isolate-one, target: follower}
    - {at: 25s, for: 1200ms, fault: pause, target: leader}
expect: {faults: 10, every_node: true}
