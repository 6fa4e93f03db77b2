# Additions that timed out take effect among the final reads.
# expect: valid
version: 1
seed: 1
system: {folder: ../toy, server: late_add}
nodes: 3
time_limit: 2s
workload: {name: crdt-counter, keys: 1}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
