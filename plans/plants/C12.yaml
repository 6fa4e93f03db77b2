# Reproduces C12: the comparison of two version vectors skips some actors.
#
# Some updates that a node missed while it was down are never resent.
version: 1
name: C12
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
plants: [C12]
expect: {faults: 1}
