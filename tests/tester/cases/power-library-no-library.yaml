# This store never syncs, and the library alone cannot take its writes.
# expect: vacuous
# says: could not discard the unsynced writes
# wrapper: env ORDEAL_FILE_CALLS=off prlimit --fsize=200000000
version: 1
seed: 1
system: {folder: ../bystanders, server: journal, mode: lazy}
time_limit: 2s
workload: {name: set}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 1s, for: 200ms, fault: power, target: n1}]}
