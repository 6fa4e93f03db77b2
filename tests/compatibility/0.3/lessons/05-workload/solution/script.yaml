version: 1
name: script
seed: {{seed}}

# Yours to change. Give each write a value of its own.
workload:
  name: script
  operations:
    - {at: 2100ms, client: 0, f: write, key: x, value: "a"}
    - {at: 4s, client: 1, f: read, key: x}

# The lesson's.
nodes: 3
time_limit: 5s
load: {concurrency: 3}
faults:
  events:
    - {at: 0s, for: 500ms, fault: transfer, target: n1}
    - {at: 2s, for: 2500ms, fault: partition, shape: isolate-one, target: n1}
node: {check-quorum: true, election-timeout: 500ms, heartbeat: 50ms}
plants: [R19]
expect: {operations: 0, faults: 2}
