# Reproduces C13: a node ignores the client's session token.
#
# Clients switch nodes on every request while some nodes are partitioned away. A client then fails to read its own
# write.
version: 1
name: C13
protocol: crdt
time_limit: 8s
workload: {name: causal-register}
load: {concurrency: 15, rate: 200}
client: {operation_timeout: 1s, sticky: false}
faults:
  events:
    - {at: 1s, for: 2s, fault: partition, shape: halves, target: minority}
    - {at: 5s, for: 2s, fault: partition, shape: halves, target: minority}
plants: [C13]
expect: {faults: 1}
