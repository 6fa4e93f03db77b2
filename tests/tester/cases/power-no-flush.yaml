# This store sends each write to the disk, and never flushes the disk's cache.
# expect: vacuous
# says: without a flush
# needs: root loop
version: 1
seed: 1
system: {folder: ../toy, server: write_ways, mode: range}
time_limit: 2s
workload: {name: set}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 1500ms, for: 200ms, fault: power, target: n1}]}
