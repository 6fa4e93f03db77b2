# This store exits with 0 in the middle of the load. Without a fault, that may answer another program's SIGTERM.
# expect: vacuous
# says: n1 exited with exit code 0
# never says: from outside
version: 1
seed: 1
system: {folder: ../toy, server: bad_ends, mode: quits}
time_limit: 2s
workload: {name: set}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 1s}
faults: {events: []}
