version: 1
time_limit: 20s
load: {concurrency: 2, rate: 10}
faults:
  events:
    - {round: 1, at: 1s, for: 300ms, fault: pause, target: n1}
    - {round: 2, at: 500ms, for: 300ms, fault: kill, target: n1}
expect: {operations: 5, recovery: 6s}
