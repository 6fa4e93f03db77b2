# Reproduces L11: a failed attempt is released only at the servers whose grant arrived.
#
# Servers grant the lock, but their replies are lost. Unless the client releases it everywhere, nobody can get it for a
# whole ttl.
version: 1
name: L11
protocol: redlock
nodes: 5
time_limit: 5s
workload: {name: lock, keys: 1, extensions_max: 0}
load: {concurrency: 2, rate: 40}
client: {operation_timeout: 1s}
lock: {ttl: 10s, server_timeout: 500ms}
plants: [L11]
faults:
  events:
    - {at: 0s, for: 700ms, fault: partition, shape: one-way, target: clients}
expect: {operations: 3, recovery: 3s}
