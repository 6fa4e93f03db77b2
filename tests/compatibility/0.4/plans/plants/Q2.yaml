# Reproduces Q2: nodes that seem to be alive count as answers.
#
# A node is isolated. It has heard from its peers a moment ago, so with the bug it counts them when their answers are late.
# It then acknowledges writes that only it has, and answers reads from its own copy.
version: 1
name: Q2
protocol: quorum
nodes: 3
time_limit: 12s
workload: {name: register, keys: 2, concurrency_per_key: 10, mix: {read: 1, write: 1}}
load: {concurrency: 10, rate: 200}
client: {operation_timeout: 2s}
faults:
  events:
    - {at: 1s, every: 3s, for: 1500ms, fault: partition, shape: isolate-one, target: one}
expect: {operations: 50}
plants: [Q2]
