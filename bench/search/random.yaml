# Dense random faults of every kind, under a load that is mostly writes. README.md explains the choices.
version: 1
name: store-random
system: {folder: store}
nodes: 3
time_limit: 30s
workload: {name: register, keys: 16, mix: {read: 4, write: 4, cas: 2}}
load: {concurrency: 12, rate: 600}
client: {operation_timeout: 1s}
faults:
  random:
    kinds: [kill, kill, power, partition, pause, packets, clock, clock, disk, request]
    shapes:
      partition: [isolate-one, isolate-one, one-way, bridge]
      power: [plain]
      packets: [delay, loss, duplicate, reorder, throttle, clog]
      clock: [jump-forward, jump-back, fast, slow, freeze]
      disk: [slow, full, sync-error]
      request: [lose-reply]
    targets: [leader, leader, leader, follower, follower, all]
    gap: [500ms, 3s]
    duration: [100ms, 1500ms]
    overlap: 3
  events:
    # Crashes during recovery, during the catch-up after it, and right after an election.
    - {when: node-started, at: 4s, for: 100ms, fault: kill, target: that-node}
    - {when: node-started, at: 12s, after: 50ms, for: 100ms, fault: kill, target: that-node}
    - {when: node-started, at: 20s, after: 150ms, for: 100ms, fault: power, target: that-node}
    - {when: leader-elected, at: 16s, for: 100ms, fault: kill, target: that-node}
    # The other shapes, with values that suit this load.
    - {at: 2s, every: 9s, for: 1500ms, fault: disk, shape: short-write, target: all}
    - {at: 5s, every: 9s, for: 1s, fault: disk, shape: error, share: 2%, target: one}
    - {at: 7s, every: 9s, for: 1s, fault: request, shape: delay, delay: 600ms, share: 10%, target: leader}
    - {at: 9s, every: 9s, for: 1s, fault: clock, shape: strobe, target: one}
    - {at: 14s, every: 12s, for: 200ms, fault: partition, shape: isolate-one, reject: true, target: one}
    - {at: 10s, every: 12s, for: 300ms, fault: power, shape: torn, target: one}
    - {at: 18s, for: 1500ms, fault: request, shape: hold, to: peers, target: one}
expect: {faults: 10, every_node: true}
