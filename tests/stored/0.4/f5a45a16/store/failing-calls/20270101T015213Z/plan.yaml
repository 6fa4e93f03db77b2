version: 1
name: failing-calls
time_limit: 6s
load: {concurrency: 2, rate: 8}
expect: {operations: 5, recovery: 5s}
faults:
  events:
    - {at: 1s, for: 2s, fault: disk, shape: error, target: n1, files: log, calls: 2}
    - {at: 4s, for: 1s, fault: request, shape: lose-reply, target: n1, share: 50%}
