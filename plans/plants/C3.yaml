# Reproduces C3: the version vector advances over a gap.
#
# Two nodes are down for a second. The first update that arrives afterwards marks the missed ones as seen, so nobody
# resends them.
version: 1
name: C3
protocol: crdt
time_limit: 8s
workload: {name: crdt-set}
load: {concurrency: 15, rate: 200}
client: {operation_timeout: 1s, sticky: true}
faults:
  events:
    - {at: 1s, for: 1s, fault: kill, target: minority}
    - {at: 3s, for: 1s, fault: kill, target: minority}
    - {at: 5s, for: 1s, fault: kill, target: minority}
plants: [C3]
expect: {faults: 1}
