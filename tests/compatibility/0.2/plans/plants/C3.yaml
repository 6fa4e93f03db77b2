# Brings out C3: the version vector is raised over a hole.
#
# Two nodes are down for a second. The first update that arrives afterwards makes those before it count as seen, and nobody sends them again.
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
