# Every key that a plan for real nodes may have, none with its default where another value makes sense.
version: 1
name: every-key
protocol: raft
nodes: 5
time_limit: 12s
stop_at_violation: true
seed: 42
workload:
  name: register
  keys: 6
  operations_per_key: 100
  concurrency_per_key: 3
  values: unique
  mix: {read: 4, write: 3, cas: 1}
load:
  mode: open
  concurrency: 8
  rate: 100
client:
  operation_timeout: 2s
  attempt_timeout: 500ms
  retry: true
  sticky: false
faults:
  random:
    kinds: [partition, kill, pause, transfer, members]
    shapes: [isolate-one, halves, majority-ring, bridge, one-way, random]
    targets: [leader, follower, minority, one]
    gap: [1s, 1500ms]
    duration: [500ms, 1s]
  events:
    - {at: 1s, for: 1s, fault: partition, shape: isolate-one, target: leader}
    - {when: leader-elected, node: "n1,n2,n3,n4,n5", count: 2, at: 2s, after: 50ms, for: 1s, fault: pause, target: that-node}
node:
  on-follower: redirect
  read-mode: read-index
  snapshot-every: 500
  snapshot-keep: 100
  snapshot-chunk-bytes: 65536
  append-bytes-max: 65536
  inflight-messages-max: 64
  election-timeout: 800ms
  heartbeat: 80ms
  pre-vote: true
  check-quorum: true
  clock-drift-max: 50ms
  request-timeout: 3s
  storage: rocksdb
  log-level: warn
plants: []
sim:
  delay: [100us, 400us]
  delays: exponential
  slow: 5
  slow_max: 50ms
  loss: 1
  duplicates: 1
  overtaking: true
  bandwidth: 10000000
  kept_by_cuts: 1
  sync: [50us, 400us]
  client_delay: [50us, 300us]
  client_loss: 1
expect:
  operations: 50
  faults: 1
