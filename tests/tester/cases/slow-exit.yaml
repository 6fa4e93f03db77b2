# After a failed sync the store serves nothing, and exits only after the heal.
# expect: valid
version: 1
seed: 1
system: {folder: ../toy, server: disk_errors, mode: slow-exit}
time_limit: 5s
workload: {name: set}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 5s}
faults:
  events:
    - {at: 1s, when: file-call, call: sync, for: 400ms, fault: disk, shape: error, calls: 1, target: that-node}
