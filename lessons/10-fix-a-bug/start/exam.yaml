# The test for your server. `ordeal learn check` uses the lesson's copy of this file.
version: 1
name: exam
nodes: 3
time_limit: 6500ms
workload: {name: register, keys: 2, operations_per_key: 1000, concurrency_per_key: 6, mix: {read: 8, write: 2}}
load: {concurrency: 6, rate: 150}
client: {operation_timeout: 1s, sticky: false}
faults:
  events:
    - {at: 300ms, for: 1s, fault: partition, shape: isolate-one, target: n2}
    - {at: 2100ms, for: 1s, fault: partition, shape: isolate-one, target: n3}
    - {at: 3800ms, for: 1400ms, fault: packets, shape: delay, delay: 15ms, target: n3}
    - {at: 5500ms, for: 1s, fault: kill, target: all}
expect: {operations: 10}
