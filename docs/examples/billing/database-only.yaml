version: 1
time_limit: 20s
faults:
  events:
    - {at: 3s, for: 8s, fault: request, shape: lose-reply, share: 20%, target: worker, to: postgres}
    - {at: 14s, for: 2s, fault: kill, target: postgres}
