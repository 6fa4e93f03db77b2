# The last answer to a write is a success, but every write that was sent after it was refused.
# expect: invalid
# says: no add (of "s\d" )?was served
version: 1
seed: 1
system: {folder: ../toy, server: two_last_writes}
time_limit: 2s
workload: {name: set}
load: {concurrency: 2, rate: 60}
expect: {operations: 5, recovery: 3s}
faults: {events: [{at: 1500ms, for: 500ms, fault: kill, target: n1}]}
