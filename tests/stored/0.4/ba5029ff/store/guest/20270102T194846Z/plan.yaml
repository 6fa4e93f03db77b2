version: 1
time_limit: 2s
load: {concurrency: 2, rate: 20}
faults:
  events:
    - {at: 1s, for: 200ms, fault: kill, target: n1}
expect: {operations: 5, recovery: 5s}
