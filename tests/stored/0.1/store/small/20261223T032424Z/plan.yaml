version: 1
name: small
nodes: 3
time_limit: 5s
seed: 7
workload: {name: register, keys: 3}
load: {concurrency: 3, rate: 40}
client: {operation_timeout: 1s}
faults:
  events:
    - {at: 1s, for: 2s, fault: partition, shape: isolate-one, target: leader}
node: {snapshot-every: 50, snapshot-keep: 10, log-level: info}
expect: {operations: 50, faults: 1}
