version: 1
name: looping
time_limit: 4s
load: {concurrency: 2, rate: 8}
expect: {operations: 5, recovery: 5s}
faults:
  events:
    - {at: 1s, for: 1s, fault: kill, target: mailer}
