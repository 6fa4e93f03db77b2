# Three writes succeed after the restart. Too few hang before the load ends to show an outage.
# expect: invalid
# says: no add was served
version: 1
seed: 1
system: {folder: ../toy, server: undrained_buffer}
time_limit: 5s
workload: {name: set}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 5s}
faults: {events: [{at: 1s, for: 300ms, fault: kill, target: n1}]}
