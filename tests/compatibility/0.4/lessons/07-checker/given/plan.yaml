# The clients' timeout is about as long as the leader takes to step down. So its pending addition is
# acknowledged in some runs, which loses it, and times out in others.
version: 1
name: set
nodes: 3
time_limit: 4s
workload: {name: set, keys: 1}
load: {concurrency: 3, rate: 15}
client: {operation_timeout: 800ms}
faults:
  events:
    - {at: 500ms, for: 2s, fault: partition, shape: isolate-one, target: leader}
node: {check-quorum: true, election-timeout: 500ms, heartbeat: 50ms}
plants: [R19]
expect: {operations: 10}
