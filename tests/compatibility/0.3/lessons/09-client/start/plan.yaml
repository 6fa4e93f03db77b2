version: 1
name: client
nodes: 1
time_limit: 2500ms
workload: {name: register, keys: 6, operations_per_key: 1000, mix: {read: 6, write: 4}}
load: {concurrency: 4, rate: 150}
client: {operation_timeout: 100ms}
faults:
  events:
    - {at: 300ms, for: 700ms, fault: pause, target: n1}
    - {at: 1500ms, for: 400ms, fault: kill, target: n1}
expect: {operations: 20}
