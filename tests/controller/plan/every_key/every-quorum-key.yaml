# Every setting of quorum, the simulator's clock offset, overlapping random faults and `within`.
version: 1
name: every-quorum-key
protocol: quorum
nodes: 3
time_limit: 2s
workload: register
model: register
load: {concurrency: 3, rate: 100}
faults:
  random: {kinds: [kill, pause], targets: [one], gap: [100ms, 200ms], duration: [100ms, 200ms], overlap: 2}
  events:
    - {when: node-started, within: 1500ms, for: 100ms, fault: pause, target: that-node}
node: {read-quorum: 2, write-quorum: 2, stamps: clock, commit-wait: 20ms, retry-every: 50ms}
sim: {clock_offset: 10ms}
expect: {operations: 1, faults: 1}
