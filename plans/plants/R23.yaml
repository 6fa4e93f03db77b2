# Reproduces R23: a follower forwards a request again after it was executed.
#
# Sticky clients use all five nodes, so four followers forward requests to the leader. Sessions are off, so nothing else
# stops a write from being applied twice. The second copy restores a value that has since been overwritten. Pauses and
# partitions of followers delay the replies to forwarded requests.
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
