# Makes ZooKeeper 3.8.0 lose committed writes. docs/findings.md explains the steps.
version: 1
name: zookeeper-data-loss
system: zookeeper
nodes: 3
time_limit: 32s
workload: {name: set}
load: {concurrency: 6, rate: 50}
client: {operation_timeout: 1s}
faults:
  events:
    - {at: 1s, for: 3s, fault: kill, target: n1}
    - {at: 3500ms, for: 19s, fault: kill, target: n3}
    # The round trip exceeds syncLimit, which is 1 s in this system.
    - {at: 3500ms, for: 16s, fault: packets, shape: delay, target: n1, delay: 700ms}
    - {at: 20s, for: 11s, fault: kill, target: n2}
expect: {operations: 50, recovery: 30s}
