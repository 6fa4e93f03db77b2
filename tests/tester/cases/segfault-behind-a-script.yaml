# A disk fault does not excuse SIGSEGV, which the start script reports as an exit code.
# expect: invalid
# says: n1 crashed with exit code 139
version: 1
seed: 1
system: {folder: ../start-script}
time_limit: 3s
workload: {name: set}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 3s}
faults:
  events:
    - {at: 1s, for: 1500ms, fault: disk, shape: error, target: n1}
