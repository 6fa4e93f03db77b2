# This store has a segmentation fault when it is asked to stop.
# expect: invalid
# says: n1 crashed with signal 11
version: 1
seed: 1
system: {folder: ../toy, server: bad_ends, mode: segv-on-term}
time_limit: 2s
workload: {name: set}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 1s}
faults: {events: [{at: 1s, for: 200ms, fault: shutdown, target: n1}]}
