# Every key of a plan that fits with a built-in protocol. The other two plans have those that need a system.
version: 1
name: every-key
protocol: raft
nodes: 5
time_limit: 60s
stop_at_violation: true
seed: 42
model: register
plants: []
workload:
  name: register
  keys: 6
  operations_per_key: 100
  concurrency_per_key: 3
  values: unique
  value_size: 64
  mix: {read: 4, write: 3, cas: 1}
  skew: 0.5
load: {mode: open, concurrency: 8, rate: 100}
client:
  operation_timeout: 2s
  attempt_timeout: 500ms
  retry: false
  sticky: true
  tokens: true
  attempts: 3
  backoff: {first: 20ms, most: 2s, jitter: full}
  budget: 10%
  sessions: true
  breaker: {per: node, failures: 5, of: 20, open: 2s}
  open_max: 5
  balance: two
  view: {groups: 32, age: 200ms}
  nodes: "n1,n2,n3"
faults:
  packets: auto
  random:
    kinds: [partition, kill, pause]
    shapes: [isolate-one, halves]
    targets: [leader, follower, minority, one]
    gap: [1s, 1500ms]
    duration: [500ms, 1s]
    overlap: 2
  standing:
    - {fault: packets, shape: delay, target: "n2>n1", delay: 1ms, jitter: 1ms, sample: 100}
  events:
    - {at: 1s, for: 1s, fault: partition, shape: inbound, target: leader, reject: true}
    - {at: 3s, every: 30s, for: 1s, fault: kill, target: follower}
    - {at: 5s, for: 500ms, fault: shutdown, target: all, rolling: 1s}
    - {at: 15s, for: 1s, fault: packets, shape: throttle, target: one, rate: 50000}
    - {at: 17s, for: 1s, fault: clock, shape: strobe, target: one, by: 5s, period: 100ms}
    - {at: 19s, for: 1s, fault: clock, shape: fast, target: one, ppm: 1000}
    - {at: 21s, for: 1s, fault: memory, target: one, headroom: 16}
    - {at: 23s, for: 1s, fault: disk, shape: flip-bit, target: n2, files: "*.log", bits: 1, lasting: true}
    - {at: 25s, for: 1s, fault: disk, shape: truncate, target: n2, bytes: 10}
    - {at: 27s, for: 1s, fault: request, shape: status, status: 429, target: n1, method: POST, path: /v1/*, share: 20%}
    - {at: 29s, for: 1s, fault: request, shape: lose-reply, target: n1, to: clients, silent: true, calls: 2}
    - {at: 31s, for: 1s, fault: request, shape: delay, delay: 100ms, reply: true, target: n1}
    - {at: 35s, for: 1s, fault: dns, shape: fail, target: n1, names: [db]}
    - {at: 37s, when: leader-elected, node: "n1,n2", count: 2, within: 5s, after: 50ms, for: 1s, fault: pause, target: that-node}
    - {at: 43s, when: file-call, call: rename, file: CURRENT, follows: start, within: 3s, skip: true, for: 100ms, fault: kill, target: that-node}
    - {at: 47s, when: net-call, peer: clients, begins: "HTTP*", unsynced: true, file: "*.log", for: 1s, fault: power, target: that-node}
node: {read-mode: log, on-follower: redirect, request-timeout: 3s, storage: rocksdb, log-level: warn}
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
  clock_offset: 1s
expect: {operations: 50, faults: 1, recovery: 20s, every_node: false}
