# Reproduces C5: a duplicated update is added to a counter twice.
#
# After each restart, several nodes resend the same missing updates.
version: 1
name: C5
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
plants: [C5]
expect: {faults: 1}
