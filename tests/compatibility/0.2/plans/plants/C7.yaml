# Brings out C7: the last writer is told by wall clocks alone.
#
# The clocks of some nodes are half a minute ahead. What the others write over a value of theirs is acknowledged, and lost.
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
