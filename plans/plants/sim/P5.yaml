# Reproduces P5 in the simulator: a proposer counts promises and acceptances without checking their ballot.
#
# Each round has four steps.
#
# 1. n1 leads, and the slow disk of n2 delays its replies by up to a second.
# 2. n1 and n3 lose power, and with it the tail of their logs.
# 3. n1 leads again with a higher ballot, and proposes other commands in those slots. n3 is killed.
# 4. The replies of n2 to the lower ballot arrive.
#
# With the bug, n1 counts those replies, and considers values chosen that are only on its own disk.
version: 1
name: P5
protocol: multipaxos
nodes: 3
time_limit: 20s
workload:
  name: register
  keys: 5
  operations_per_key: 600
  concurrency_per_key: 4
  mix: {read: 1, write: 8, cas: 1}
load: {concurrency: 12, rate: 200}
client: {operation_timeout: 1s, sticky: true}
faults:
  events:
    - {at: 1s, for: 100ms, fault: transfer, target: n1}
    - {at: 2s, for: 3s, fault: disk, shape: slow, target: n2}
    - {at: 2s, for: 3s, fault: disk, shape: slow, target: n2}
    - {at: 2s, for: 3s, fault: disk, shape: slow, target: n2}
    - {at: 3s, for: 100ms, fault: power, target: "n1,n3"}
    - {when: leader-elected, node: n1, at: 3s, for: 2s, fault: kill, target: n3}
    - {at: 9s, for: 100ms, fault: transfer, target: n1}
    - {at: 10s, for: 3s, fault: disk, shape: slow, target: n2}
    - {at: 10s, for: 3s, fault: disk, shape: slow, target: n2}
    - {at: 10s, for: 3s, fault: disk, shape: slow, target: n2}
    - {at: 11s, for: 100ms, fault: power, target: "n1,n3"}
    - {when: leader-elected, node: n1, at: 11s, for: 2s, fault: kill, target: n3}
node:
  election-timeout: 300ms
  heartbeat: 50ms
sim: {sync: [20ms, 60ms]}
plants: [P5]
expect: {operations: 100, faults: 2}
