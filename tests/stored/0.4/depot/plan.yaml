version: 1
name: depot
system: {folder: .}
time_limit: 4s
seed: 7
workload: increments
load: {concurrency: 2, rate: 20}
client: {operation_timeout: 5s, nodes: "n1,n2"}
faults:
  events:
    - {at: 100ms, for: 100ms, fault: promote, target: all, role: back}
    - {at: 100ms, for: 100ms, fault: upgrade, target: one, role: front}
    - {at: 100ms, for: 100ms, fault: replace, target: one, role: spare}
expect: {operations: 1, faults: 1, recovery: 20s}
