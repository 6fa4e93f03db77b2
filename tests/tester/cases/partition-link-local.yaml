# The cut also reaches traffic from IPv6 link-local addresses.
# expect: invalid
# needs: ipv6
version: 1
seed: 1
system: {folder: ../toy, server: side_channel, mode: link-local}
nodes: 2
time_limit: 3s
workload: {name: crdt-counter}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 2s}
faults:
  events:
    - {at: 1s, for: 1s, fault: partition, shape: isolate-one, target: n1}
