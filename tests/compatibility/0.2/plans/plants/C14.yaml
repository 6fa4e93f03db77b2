# Brings out C14: an update is shown before those that it depends on.
#
# Two links from n1 are slow. n2 shows a write from a quick link, made by somebody who had read one of n1 that is still on its way.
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
node: {heartbeat: 1s}  # or others would soon pass on what is late
plants: [C14]
expect: {faults: 1}
