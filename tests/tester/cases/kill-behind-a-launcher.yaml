# A pause and a kill reach a server whose launcher has lost its main thread.
# expect: valid
version: 1
seed: 1
system: {folder: ../toy, server: launched, mode: threads}
time_limit: 2s
workload: {name: set}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults:
  events:
    - {at: 300ms, for: 200ms, fault: pause, target: n1}
    - {at: 1s, for: 200ms, fault: kill, target: n1}
