# A peer sees no FIN or RST, even after the node is back.
# expect: invalid
# says: n2 served no request
# sample: yes
version: 1
seed: 1
system: {folder: ../toy, server: half_open}
nodes: 2
time_limit: 2s
workload: {name: register}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 2s, every_node: true}
faults: {events: [{at: 1s, for: 200ms, fault: power, target: n1}]}
