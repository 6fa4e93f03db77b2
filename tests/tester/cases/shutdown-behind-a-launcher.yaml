# The server gets SIGTERM although its launcher does not pass it on.
# expect: valid
version: 1
seed: 1
system: {folder: ../toy, server: launched, mode: deaf}
time_limit: 2s
workload: {name: set}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 1s, for: 200ms, fault: shutdown, target: n1}]}
