# Brings out R24: a pre-vote is refused while a leader is known, be it gone or the one that asks, and a leader is never forgotten.
#
# The leader is killed. Everybody goes on knowing it, so that nobody is given a pre-vote, and the cluster serves nobody any more, also when
# the old leader is back: no final read is answered. Without the bug another leader serves within two seconds.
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
