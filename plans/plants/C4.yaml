# Reproduces C4: an update is applied although its predecessor has not arrived.
#
# Two nodes are down for a second. The first update afterwards replaces a sum that has not arrived yet. When that sum
# arrives, both are kept.
version: 1
name: C4
protocol: crdt
time_limit: 8s
workload: {name: crdt-counter}
load: {concurrency: 15, rate: 200}
client: {operation_timeout: 1s, sticky: true}
faults:
  events:
    - {at: 1s, for: 1s, fault: kill, target: minority}
    - {at: 3s, for: 1s, fault: kill, target: minority}
    - {at: 5s, for: 1s, fault: kill, target: minority}
plants: [C4]
expect: {faults: 1}
