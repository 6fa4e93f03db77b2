version: 1
name: healthy
time_limit: 8s
load: {concurrency: 2, rate: 8}
expect: {operations: 5, recovery: 5s}
faults:
  events:
    - {at: 1s, for: 2s, fault: dns, shape: fail, target: worker, names: web}
    - {at: 4s, for: 2s, fault: request, shape: status, target: worker, to: web}
