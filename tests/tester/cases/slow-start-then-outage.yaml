# A slow start is no overload, and excuses no later outage.
# expect: invalid
# says: availability: invalid
version: 1
seed: 1
system: {folder: ../toy, server: slow_start}
time_limit: 4s
workload: {name: set}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 200ms}
expect: {operations: 5, recovery: 2s}
faults: {events: [{at: 3s, for: 300ms, fault: kill, target: n1}]}
