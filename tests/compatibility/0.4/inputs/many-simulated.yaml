version: 1
name: many-simulated
nodes: 3
time_limit: 12s
workload: {name: register, keys: 2}
load: {concurrency: 3, rate: 10}
client: {operation_timeout: 1s}
faults:
  events:
    - {at: 500ms, for: 500ms, fault: packets, shape: loss, target: all}
    - {at: 1s, for: 500ms, fault: clock, shape: jump-back, target: follower}
    - {at: 1500ms, for: 500ms, fault: disk, shape: slow, target: leader}
    - {at: 2s, for: 500ms, fault: gray, shape: slow-peers, target: follower}
    - {at: 3s, for: 300ms, fault: kill, target: follower}
    - {at: 3500ms, for: 300ms, fault: power, target: follower}
    - {at: 4s, for: 300ms, fault: pause, target: follower}
    - {at: 4500ms, for: 300ms, fault: members, shape: demote, target: follower}
    - {at: 6s, for: 300ms, fault: transfer, target: follower}
    - {at: 7s, for: 4s, fault: partition, shape: isolate-one, target: leader}
node: {read-mode: local}
expect: {operations: 10}
