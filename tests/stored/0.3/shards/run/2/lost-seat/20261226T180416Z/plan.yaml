version: 1
name: lost-seat
system: {folder: ../flights, durable: "no"}
time_limit: 2s
workload: {name: seats}
load: {concurrency: 2, rate: 20}
faults:
  events:
    - {at: 300ms, for: 200ms, fault: read-only, target: n1}
    - {at: 1s, for: 200ms, fault: kill, target: n1}
expect: {operations: 1}
