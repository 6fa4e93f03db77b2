# A script, and each fault and event that only the simulator has.
version: 1
name: every-simulated-fault
nodes: 5
time_limit: 20s
seed: 3
workload:
  name: script
  operations:
    - {at: 500ms, client: 0, f: write, key: r1, value: "x"}
    - {at: 600ms, client: 1, f: read, key: r1}
    - {at: 700ms, client: 2, f: cas, key: r1, value: ["x", "y"]}
    - {at: 800ms, client: 2, f: cas, key: r2, value: [~, "z"]}
load: {concurrency: 3, rate: 0}
client: {operation_timeout: 2s}
faults:
  events:
    - {at: 1s, for: 500ms, fault: power, target: one}
    - {at: 2s, for: 500ms, fault: clock, shape: jump-forward, target: follower}
    - {at: 3s, for: 500ms, fault: clock, shape: jump-back, target: follower}
    - {at: 4s, for: 500ms, fault: clock, shape: fast, target: follower}
    - {at: 5s, for: 500ms, fault: clock, shape: slow, target: follower}
    - {at: 6s, for: 500ms, fault: clock, shape: freeze, target: follower}
    - {at: 7s, for: 500ms, fault: packets, shape: delay, target: leader}
    - {at: 8s, for: 500ms, fault: packets, shape: loss, target: leader}
    - {at: 9s, for: 500ms, fault: packets, shape: duplicate, target: leader}
    - {at: 10s, for: 500ms, fault: packets, shape: reorder, target: leader}
    - {at: 11s, for: 500ms, fault: packets, shape: throttle, target: leader}
    - {at: 12s, for: 500ms, fault: packets, shape: clog, target: leader}
    - {at: 13s, for: 500ms, fault: disk, shape: slow, target: follower}
    - {at: 14s, for: 500ms, fault: disk, shape: full, target: follower}
    - {at: 15s, for: 500ms, fault: disk, shape: sync-error, target: follower}
    - {at: 16s, for: 500ms, fault: disk, shape: lie, target: follower}
    - {at: 17s, for: 500ms, fault: disk, shape: unreadable, target: follower}
    - {when: vote-granted, for: 100ms, fault: pause, target: that-node}
    - {when: entry-appended, count: 3, for: 100ms, fault: pause, target: that-node}
    - {when: entry-committed, node: leader, for: 100ms, fault: pause, target: that-node}
    - {when: before-sync, node: follower, count: 5, for: 100ms, fault: pause, target: that-node}
    - {when: after-sync, node: follower, count: 9, for: 100ms, fault: pause, target: that-node}
expect: {operations: 0, faults: 0}
