# A replica that is 2 s behind needs time before an own checker judges its final state.
# expect: valid
version: 1
seed: 1
system: {folder: ../late-replica}
time_limit: 3s
workload: {name: notes}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 6s}
faults:
  events:
    - {at: 1s, for: 500ms, fault: pause, target: n2}
