# A passive node never answers. Its loss must be reported without waiting for its start_timeout.
# expect: invalid
# says: lost
version: 1
seed: 1
system: {folder: ../passive-store}
time_limit: 3s
workload: {name: set}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 3s}
faults:
  events:
    - {at: 1s, for: 300ms, fault: kill, target: n1}
