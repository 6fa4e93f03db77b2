# This store never syncs, and keeps its log outside of its data folder.
# expect: vacuous
# says: found no file in
version: 1
seed: 1
system: {folder: ../toy, server: write_ways, mode: elsewhere}
time_limit: 2s
workload: {name: set}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 1s, for: 200ms, fault: power, target: n1}]}
