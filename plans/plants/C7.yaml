# Reproduces C7: last-writer-wins compares only wall-clock times.
#
# The clocks of some nodes are 30 s ahead. When another node overwrites one of their values, the write is acknowledged
# and then lost.
version: 1
name: C7
protocol: crdt
time_limit: 8s
workload: {name: causal-register}
load: {concurrency: 15, rate: 200}
client: {operation_timeout: 1s, sticky: false}
faults:
  events:
    - {at: 1s, for: 2s, fault: clock, shape: jump-forward, target: minority}
    - {at: 5s, for: 2s, fault: clock, shape: jump-forward, target: minority}
plants: [C7]
expect: {faults: 1}
