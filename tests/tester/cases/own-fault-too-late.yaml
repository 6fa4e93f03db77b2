# The injection outlasts the load.
# expect: vacuous
# says: after the load had ended
version: 1
seed: 1
system: {folder: ../own-faults}
time_limit: 1500ms
workload: {name: register}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults:
  events:
    - {at: 500ms, for: 500ms, fault: slow-lock, target: n1}
