version: 1
name: many-real
nodes: 3
time_limit: 24s
workload: {name: register, keys: 2}
load: {concurrency: 3, rate: 8}
client: {operation_timeout: 1s}
faults:
  events:
    - {at: 1s, for: 500ms, fault: partition, shape: isolate-one, target: follower, reject: true}
    - {at: 3s, for: 1s, fault: partition, target: n2, to: n1}
    - {at: 5s, for: 1s, fault: packets, shape: delay, delay: 20ms, target: all, to: clients}
    - {at: 7s, for: 500ms, fault: pause, target: follower}
    - {at: 8s, for: 500ms, fault: clock, shape: jump-forward, target: one}
    - {at: 9s, for: 2s, fault: disk, shape: slow, target: leader, delay: 20ms}
    - {when: file-call, at: 12s, within: 3s, call: sync, file: "#.log", for: 200ms, fault: kill, target: that-node}
    - {at: 16s, for: 200ms, fault: power, target: follower}
    - {at: 18s, for: 500ms, fault: transfer, target: follower}
    - {at: 20s, for: 500ms, fault: disk, shape: truncate, target: follower, files: "OPTIONS-*", bytes: 10}
expect: {operations: 10, faults: 8}
