# The system declares that its nodes need not talk.
# expect: valid
# says: dropped 0 of
version: 1
seed: 1
system: {folder: ../independent}
time_limit: 2s
workload: {name: unique-ids}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 500ms, for: 1s, fault: partition, shape: isolate-one, target: n2}]}
