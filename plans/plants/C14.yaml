# Reproduces C14: an update becomes visible before its causal dependencies.
#
# Two links from n1 are slow. A client reads a write of n1 and then writes at another node. n2 shows the second write
# while the first is still in flight.
version: 1
name: C14
protocol: crdt
time_limit: 8s
workload: {name: causal-register, keys: 8}
load: {concurrency: 5, rate: 300}
client: {operation_timeout: 1s, sticky: true}
faults:
  events:
    - {at: 1s, for: 6s, fault: packets, shape: delay, target: "n1>n2,n1>n3", delay: 500ms}
node: {heartbeat: 1s}  # otherwise other nodes would soon relay the delayed updates
plants: [C14]
expect: {faults: 1}
