# Random partitions, kills and pauses for one minute. A plain `ordeal run` has this plan, and adds deletes.
# The faults target the leader more often than other nodes. docs/formats/plan.md explains each setting.
version: 1
name: default
protocol: raft
nodes: 5
time_limit: 1m
workload:
  name: register
  keys: 8
  operations_per_key: 400
  concurrency_per_key: 4
  values: unique
  mix: {read: 5, write: 3, cas: 2}
load:
  mode: closed
  concurrency: 20
  rate: 500
client:
  operation_timeout: 1s
  attempt_timeout: 400ms
  retry: false
  sticky: true
faults:
  random:
    kinds: [partition, partition, kill, pause]
    shapes: [isolate-one, isolate-one, halves, majority-ring, bridge, one-way, random]
    targets: [leader, leader, follower, minority, one]
    gap: [500ms, 1500ms]
    duration: [2s, 3500ms]
node: {}
plants: []
expect: {operations: 2000, faults: 4}
