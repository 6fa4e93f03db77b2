version: 1
time_limit: 60s
faults:
  events:
    - {at: 5s, for: 10s, fault: pause, target: one}
    - {at: 30s, for: 5s, fault: kill, target: one}
