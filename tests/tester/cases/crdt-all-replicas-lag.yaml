# The nodes agree at once, but all of them lack the latest changes for two seconds.
# expect: valid
version: 1
seed: 1
system: {folder: ../toy, server: indexed_later, mode: 2}
nodes: 2
time_limit: 3s
workload: {name: crdt-set}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
