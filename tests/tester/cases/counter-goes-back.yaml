# Lost replies widen the bounds of the sum, so only the order of the reads shows the loss.
# expect: invalid
# says: decreased
version: 1
seed: 1
system: {folder: ../toy, server: late_counter}
time_limit: 7s
workload: {name: counter, keys: 1, additions_per_key: 1000}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 3s}
faults:
  events:
    - {at: 500ms, for: 3s, fault: request, shape: lose-reply, share: 70%, target: n1}
    - {at: 5s, for: 300ms, fault: kill, target: n1}
