# The proxy owns the port and reads the false time. The back end, which makes the ids, still sees the real time.
# expect: vacuous
# says: still sees the real time
version: 1
seed: 1
system: {folder: ../toy, server: behind_a_proxy}
time_limit: 3s
workload: {name: unique-ids}
load: {concurrency: 2, rate: 100}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 1s, for: 1s, fault: clock, shape: jump-back, by: 500ms, target: n1}]}
