# A disk fault does not excuse a nil pointer, for which Go's runtime exits with code 2.
# expect: invalid
# says: n1 crashed with exit code 2
version: 1
seed: 1
system: {folder: ../toy, server: disk_errors, mode: nil-pointer}
time_limit: 3s
workload: {name: set}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 3s}
faults:
  events:
    - {at: 1s, for: 1500ms, fault: disk, shape: error, target: n1}
