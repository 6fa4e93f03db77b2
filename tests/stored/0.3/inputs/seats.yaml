version: 1
name: seats
system: {folder: ../flights}
time_limit: 1500ms
workload: {name: seats}
load: {concurrency: 2, rate: 20}
faults:
  events:
    - {at: 300ms, for: 200ms, fault: read-only, target: n1}
expect: {operations: 1}
