# Reproduces P4 in the simulator: accepting does not raise the promise, so an older accept can follow a newer one.
#
# Each round has four steps.
#
# 1. The leader n1 is isolated. Half of its messages are held until the partition heals.
# 2. The others prepare a new ballot. n3 is briefly isolated and misses it.
# 3. n3 accepts the new leader's values.
# 4. The partition around n1 heals, and its accepts for the same slots arrive.
#
# Without the bug, n3 rejects them. With the bug, n3 overwrites values that the new leader is counting. n5 is down, so
# every quorum of the new leader needs n3.
version: 1
name: P4
protocol: multipaxos
time_limit: 26s
workload:
  name: register
  keys: 5
  operations_per_key: 600
  concurrency_per_key: 8
  mix: {read: 1, write: 8, cas: 1}
load: {concurrency: 40, rate: 120}
client: {operation_timeout: 120ms, sticky: true}
faults:
  events:
    - {at: 1s, for: 100ms, fault: transfer, target: n1}
    - {at: 2200ms, for: 900ms, fault: partition, shape: isolate-one, target: n1}
    - {when: election-started, at: 2200ms, for: 100ms, fault: partition, shape: isolate-one, target: n3}
    - {when: leader-elected, at: 2200ms, for: 1s, fault: kill, target: n5}
    - {at: 5s, for: 100ms, fault: transfer, target: n1}
    - {at: 6200ms, for: 900ms, fault: partition, shape: isolate-one, target: n1}
    - {when: election-started, at: 6200ms, for: 100ms, fault: partition, shape: isolate-one, target: n3}
    - {when: leader-elected, at: 6200ms, for: 1s, fault: kill, target: n5}
    - {at: 9s, for: 100ms, fault: transfer, target: n1}
    - {at: 10200ms, for: 900ms, fault: partition, shape: isolate-one, target: n1}
    - {when: election-started, at: 10200ms, for: 100ms, fault: partition, shape: isolate-one, target: n3}
    - {when: leader-elected, at: 10200ms, for: 1s, fault: kill, target: n5}
    - {at: 13s, for: 100ms, fault: transfer, target: n1}
    - {at: 14200ms, for: 900ms, fault: partition, shape: isolate-one, target: n1}
    - {when: election-started, at: 14200ms, for: 100ms, fault: partition, shape: isolate-one, target: n3}
    - {when: leader-elected, at: 14200ms, for: 1s, fault: kill, target: n5}
    - {at: 17s, for: 100ms, fault: transfer, target: n1}
    - {at: 18200ms, for: 900ms, fault: partition, shape: isolate-one, target: n1}
    - {when: election-started, at: 18200ms, for: 100ms, fault: partition, shape: isolate-one, target: n3}
    - {when: leader-elected, at: 18200ms, for: 1s, fault: kill, target: n5}
    - {at: 21s, for: 100ms, fault: transfer, target: n1}
    - {at: 22200ms, for: 900ms, fault: partition, shape: isolate-one, target: n1}
    - {when: election-started, at: 22200ms, for: 100ms, fault: partition, shape: isolate-one, target: n3}
    - {when: leader-elected, at: 22200ms, for: 1s, fault: kill, target: n5}
node:
  election-timeout: 600ms
  heartbeat: 250ms
sim: {delay: [1ms, 10ms], kept_by_cuts: 500, sync: [5ms, 60ms]}
plants: [P4]
expect: {operations: 100, faults: 4}
