# A restart brings the healed fault back.
# expect: valid
# says: came back after its heal
version: 1
seed: 1
system: {folder: ../own-faults}
time_limit: 7s
workload: {name: register}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 3s}
faults:
  events:
    - {at: 300ms, for: 300ms, fault: lock-at-next-start, target: n1}
    - {at: 1500ms, for: 200ms, fault: kill, target: n1}
