# The faults, magnitudes and repetitions of real nodes that the simulator supports too.
version: 1
name: every-simulated-magnitude
nodes: 5
time_limit: 100s
load: {concurrency: 3, rate: 20}
faults:
  events:
    - {at: 1s, for: 1s, fault: packets, shape: delay, target: "n1>n2,n3>n1", delay: 50ms, jitter: 10ms}
    - {at: 3s, for: 1s, fault: packets, shape: loss, target: leader, share: 20}
    - {at: 5s, for: 1s, fault: packets, shape: duplicate, target: follower, share: 20}
    - {at: 7s, for: 1s, fault: packets, shape: reorder, target: minority, jitter: 20ms}
    - {at: 9s, for: 1s, fault: packets, shape: throttle, target: majority, rate: 50000}
    - {at: 11s, for: 1s, fault: packets, shape: clog, target: one}
    - {at: 13s, for: 1s, fault: packets, shape: corrupt, target: all, share: 5}
    - {at: 15s, for: 1s, fault: clock, shape: jump-forward, target: n1, by: 10s}
    - {at: 17s, for: 1s, fault: clock, shape: jump-back, target: "n1,n2", by: 10s}
    - {at: 19s, for: 1s, fault: clock, shape: fast, target: one, ppm: 1000}
    - {at: 21s, for: 1s, fault: clock, shape: slow, target: one, ppm: 1000}
    - {at: 23s, for: 1s, fault: clock, shape: freeze, target: one}
    - {at: 27s, for: 1s, fault: disk, shape: slow, target: one, delay: 100ms}
    - {at: 29s, for: 1s, fault: disk, shape: full, target: one}
    - {at: 31s, for: 1s, fault: disk, shape: sync-error, target: one}
    - {at: 39s, for: 1s, fault: gray, shape: slow-peers, target: leader, delay: 100ms}
    - {at: 41s, for: 1s, fault: gray, shape: one-way-loss, target: leader, share: 40}
    - {at: 43s, for: 1s, fault: gray, shape: large-packets, target: leader}
    - {at: 45s, for: 1s, fault: gray, shape: slow-sync, target: leader, delay: 100ms}
    - {at: 51s, for: 1s, fault: power, target: one}
    - {at: 53s, for: 1s, fault: transfer, target: follower}
    - {at: 55s, for: 1s, fault: members, shape: remove, target: follower}
    - {at: 57s, for: 1s, fault: members, shape: demote, target: follower}
    - {at: 60s, for: 500ms, fault: shutdown, target: all, rolling: 2s}
    - {at: 80s, every: 10s, for: 1s, fault: kill, target: leader}
expect: {operations: 0, faults: 0}
