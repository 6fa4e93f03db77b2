# One replica never gets the later elements, but the last read goes to the other.
# expect: invalid
# says: Diverged replicas
version: 1
seed: 1
system: {folder: ../eventual, server: stalled_replica}
time_limit: 3s
workload: {name: set, keys: 1}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 4s}
faults: {events: [{at: 1s, for: 300ms, fault: kill, target: n2}]}
