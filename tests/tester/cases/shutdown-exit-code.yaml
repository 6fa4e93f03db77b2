# An exit code other than 0 is a common answer to SIGTERM.
# expect: valid
version: 1
seed: 1
system: {folder: ../toy, server: bad_ends, mode: exit-1-on-term}
time_limit: 2s
workload: {name: set}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 1s, for: 200ms, fault: shutdown, target: n1}]}
