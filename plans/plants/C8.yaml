# Reproduces C8: the logical clock is reset to the wall clock after a restart.
#
# The clock of an isolated node jumps back by 30 s, and the node restarts. Its new writes then have older timestamps
# than the values that they overwrite.
version: 1
name: C8
protocol: crdt
time_limit: 8s
workload: {name: causal-register}
load: {concurrency: 15, rate: 200}
client: {operation_timeout: 1s, sticky: true}
faults:
  events:
    - {at: 1s, for: 6s, fault: partition, shape: isolate-one, target: n1}
    - {at: 2s, for: 5s, fault: clock, shape: jump-back, target: n1}
    - {at: 3s, for: 500ms, fault: kill, target: n1}
plants: [C8]
expect: {faults: 1}
