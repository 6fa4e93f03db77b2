# What this store acknowledges is durable.
# expect: valid
# needs: root loop
version: 1
seed: 1
system: {folder: ../toy, server: write_ways, mode: range-and-flush}
time_limit: 2s
workload: {name: set}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 1500ms, for: 200ms, fault: power, target: n1}]}
