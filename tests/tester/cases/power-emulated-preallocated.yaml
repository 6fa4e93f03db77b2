# This store never syncs, and the listener takes its writes.
# expect: invalid
# says: emulated the loss
# wrapper: prlimit --fsize=200000000
# sample: yes
version: 1
seed: 1
system: {folder: ../toy, server: preallocated}
time_limit: 2s
workload: {name: set}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 1s, for: 200ms, fault: power, target: n1}]}
