# A correct store survives a kill.
# expect: valid
version: 1
seed: 1
system: {folder: ../toy, server: journal}
time_limit: 2s
workload: {name: set}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 1s, for: 300ms, fault: kill, target: n1}]}
