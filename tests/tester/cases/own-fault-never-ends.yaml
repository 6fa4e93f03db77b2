# The fault has no heal, so the outage is not the fault of the store.
# expect: vacuous
# says: permanent: true
version: 1
seed: 1
system: {folder: ../own-faults}
time_limit: 4s
workload: {name: register}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 2s}
faults:
  events:
    - {at: 500ms, for: 500ms, fault: lock-for-good, target: n1}
