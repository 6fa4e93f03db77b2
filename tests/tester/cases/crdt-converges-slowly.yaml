# A correct counter that gossips every two seconds.
# expect: valid
# sample: yes
version: 1
seed: 1
system: {folder: ../toy, server: gossip, mode: 2}
nodes: 3
time_limit: 2500ms
workload: {name: crdt-counter}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
