# Reproduces R24: a node never forgets a leader, and refuses pre-votes while it knows one.
#
# The leader is killed. With the bug no node grants a pre-vote, even after the old leader is back, so no final read is
# answered. Without the bug, a new leader serves within two seconds.
version: 1
name: R24
time_limit: 20s
workload: {name: register, keys: 6, mix: {read: 5, write: 5}}
load: {concurrency: 10, rate: 200}
client: {operation_timeout: 1s, attempt_timeout: 400ms, sticky: true}
faults:
  events:
    - {at: 3s, for: 3s, fault: kill, target: leader}
node:
  election-timeout: 500ms
  heartbeat: 50ms
plants: [R24]
expect: {operations: 500, faults: 1}
