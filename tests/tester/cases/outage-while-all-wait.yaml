# Nobody is served for 6 s after the heal, while all clients wait for older requests.
# expect: invalid
# says: no request was served
version: 1
seed: 1
system: {folder: ../toy, server: stuck_after_pause, mode: 6}
time_limit: 10s
workload: {name: register}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 6s}
expect: {operations: 5, recovery: 4s}
faults: {events: [{at: 1s, for: 2s, fault: pause, target: n1}]}
