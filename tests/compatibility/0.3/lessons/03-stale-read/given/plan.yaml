# Without check-quorum, the leader that is cut off believes that it leads until the partition heals.
version: 1
name: stale-read
time_limit: 6s
stop_at_violation: true
workload: {name: register, keys: 1, concurrency_per_key: 5, mix: {read: 6, write: 4}}
load: {concurrency: 5, rate: 20}
client: {operation_timeout: 400ms}
faults:
  events:
    - {at: 1s, for: 4s, fault: partition, shape: isolate-one, target: leader}
node: {check-quorum: false, election-timeout: 500ms, heartbeat: 50ms}
plants: [R5]
expect: {operations: 10}
