# Reproduces P9 in the simulator: a new leader does not fill the gaps between the values that phase 1 found.
#
# One message in five is lost, so the followers have only some of a killed leader's last slots. With the bug, the next
# leader proposes nothing in the slots that nobody has. No later slot is executed, so no client is served until that
# leader is killed too.
version: 1
name: P9
protocol: multipaxos
nodes: 3
time_limit: 21s
workload:
  name: register
  keys: 5
  operations_per_key: 600
  concurrency_per_key: 4
  mix: {read: 1, write: 8, cas: 1}
load: {concurrency: 20, rate: 400}
client: {operation_timeout: 1s, sticky: true}
faults:
  events:
    - {at: 3s, for: 1s, fault: kill, target: leader}
    - {at: 9s, for: 1s, fault: kill, target: leader}
    - {at: 15s, for: 1s, fault: kill, target: leader}
node:
  election-timeout: 500ms
  heartbeat: 100ms
sim: {delay: [1ms, 5ms], loss: 200}
plants: [P9]
expect: {operations: 100, faults: 2, recovery: 4s}
