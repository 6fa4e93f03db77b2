# No process outlives another in a power loss.
# expect: invalid
# says: lost [1-9][0-9,]* unsynced bytes
# needs: root loop
version: 1
seed: 1
system: {folder: ../toy, server: last_will}
time_limit: 2s
workload: {name: set}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 1s, for: 200ms, fault: power, target: n1}]}
