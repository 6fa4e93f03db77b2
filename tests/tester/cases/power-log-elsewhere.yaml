# This store is durable, and has a log of requests outside its data folder.
# expect: valid
# sample: yes
version: 1
seed: 1
system: {folder: ../toy, server: request_log}
time_limit: 2s
workload: {name: set}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 1s, for: 200ms, fault: power, target: n1}]}
