# Waits for a deadline still work after a healed freeze.
# expect: valid
# sample: yes
version: 1
seed: 1
system: {folder: ../toy, server: deadline_waits}
time_limit: 3s
workload: {name: register}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 300ms, for: 700ms, fault: clock, shape: freeze, target: n1}]}
