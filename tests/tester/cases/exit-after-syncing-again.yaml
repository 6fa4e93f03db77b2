# A disk fault no longer excuses the exit of a store that has gone on syncing after the heal.
# expect: invalid
# says: n1 crashed with exit code 3
# sample: yes
version: 1
seed: 1
system: {folder: ../toy, server: disk_errors, mode: exits-later}
time_limit: 4s
workload: {name: set}
load: {concurrency: 3, rate: 30}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 3s}
faults:
  events:
    - {at: 1s, for: 200ms, fault: disk, shape: sync-error, target: n1}
