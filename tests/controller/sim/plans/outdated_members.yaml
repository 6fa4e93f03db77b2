# A removed node that does not know of its removal wins among the old members. It must not serve reads before it has heard the new ones.
version: 1
name: outdated-members
protocol: multipaxos
nodes: 5
time_limit: 6s
stop_at_violation: false
seed: 371
workload:
  name: register
  keys: 1
  operations_per_key: 400
  concurrency_per_key: 15
  values: unique
  mix: {read: 12, write: 2, cas: 0}
load:
  mode: closed
  concurrency: 15
  rate: 160
client:
  operation_timeout: 75ms
  attempt_timeout: 37ms
  retry: false
  sticky: true
  tokens: true
faults:
  events:
    - {at: 1ms, when: gap-filled, within: 3s, node: "leader", count: 1, after: 0s, for: 728ms, fault: packets, shape: clog, target: "that-node"}
    - {at: 1073ms, for: 194ms, fault: members, shape: remove, target: "minority"}
    - {at: 1073ms, for: 141ms, fault: partition, shape: one-way, target: "minority"}
    - {at: 1279ms, for: 131ms, fault: partition, shape: one-way, target: "minority"}
    - {at: 3s, when: gap-filled, within: 3s, node: "leader", count: 1, after: 0s, for: 464ms, fault: packets, shape: clog, target: "that-node"}
    - {at: 3120ms, for: 132ms, fault: members, shape: remove, target: "minority"}
    - {at: 3120ms, for: 151ms, fault: partition, shape: one-way, target: "minority"}
    - {at: 3337ms, for: 186ms, fault: partition, shape: one-way, target: "minority"}
    - {at: 4212ms, for: 148ms, fault: members, shape: remove, target: "minority"}
    - {at: 4212ms, for: 101ms, fault: partition, shape: one-way, target: "minority"}
    - {at: 4461ms, for: 107ms, fault: partition, shape: one-way, target: "minority"}
    - {at: 5897ms, for: 103ms, fault: members, shape: remove, target: "minority"}
    - {at: 5897ms, for: 103ms, fault: partition, shape: one-way, target: "minority"}
node:
  append-bytes-max: "86"
  clock-drift-max: "10ms"
  election-timeout: "150ms"
  heartbeat: "50ms"
  read-mode: "lease"
  request-timeout: "900ms"
  snapshot-every: "4"
  snapshot-keep: "1"
  window: "2"
sim: {delay: [2678571ns, 5357142ns], delays: uniform, slow: 144, slow_max: 150ms, loss: 0, duplicates: 15, overtaking: true, bandwidth: 0, kept_by_cuts: 300, sync: [10714285ns, 21428571ns], client_delay: [50us, 400us], client_loss: 19}
plants: []
expect: {operations: 0, faults: 0, recovery: 15s}
