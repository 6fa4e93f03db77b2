# This store never syncs, and its data folder holds only a log of requests.
# expect: vacuous
# says: no power loss reached
# sample: yes
version: 1
seed: 1
system: {folder: ../toy, server: request_log, mode: swapped}
time_limit: 2s
workload: {name: set}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 1s, for: 200ms, fault: power, target: n1}]}
