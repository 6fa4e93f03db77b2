# Brings out R23: a follower passes a request on once more after it was executed.
#
# Sticky clients at all five nodes, four of them followers that pass requests on to the leader, without sessions: nothing else keeps a
# write from being done twice. The second time it brings back a value that was overwritten meanwhile. Pauses and cuts of
# followers leave requests on the way for whom the answer comes late.
version: 1
name: R23
time_limit: 30s
workload:
  name: register
  keys: 6
  operations_per_key: 400
  concurrency_per_key: 4
  mix: {read: 4, write: 6}
load: {concurrency: 20, rate: 600}
client: {operation_timeout: 1s, attempt_timeout: 400ms, sticky: true}
faults:
  events:
    - {at: 3s, for: 2s, fault: partition, shape: isolate-one, target: follower}
    - {at: 8s, for: 1s, fault: kill, target: leader}
    - {at: 13s, for: 2s, fault: pause, target: follower}
    - {at: 18s, for: 2s, fault: partition, shape: isolate-one, target: leader}
    - {at: 23s, for: 1s, fault: pause, target: leader}
node:
  on-follower: forward
  election-timeout: 500ms
  heartbeat: 50ms
plants: [R23]
expect: {operations: 500, faults: 2}
