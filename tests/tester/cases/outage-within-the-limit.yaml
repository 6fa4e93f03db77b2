# Nobody is served for 2 s after the heal, which the plan allows.
# expect: valid
version: 1
seed: 1
system: {folder: ../toy, server: stuck_after_pause, mode: 2}
time_limit: 6s
workload: {name: register}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 6s}
expect: {operations: 5}
faults: {events: [{at: 1s, for: 2s, fault: pause, target: n1}]}
