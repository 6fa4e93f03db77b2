# This store never syncs. Its data folder holds only a log, and no look at its open files shows the real one.
# expect: vacuous
# says: keeps its writes although all files
# sample: yes
version: 1
seed: 1
system: {folder: ../toy, server: closed_files, mode: outside}
time_limit: 2s
workload: {name: set}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 2s}
faults: {events: [{at: 1s, for: 200ms, fault: power, target: n1}]}
