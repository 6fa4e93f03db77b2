# After a failed sync the store serves only reads, and exits long after the heal.
# expect: valid
version: 1
seed: 1
system: {folder: ../toy, server: disk_errors, mode: reads-on}
time_limit: 5s
workload: {name: set}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 6s}
faults:
  events:
    - {at: 1s, when: file-call, call: sync, for: 100ms, fault: disk, shape: error, calls: 1, target: that-node}
