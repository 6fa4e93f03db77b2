# Brings out C4: an update takes effect although the one before it has not come.
#
# Two nodes are down for a second. The first update afterwards replaces a sum that is still to come, which then stays beside it.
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
