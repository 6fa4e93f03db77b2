# One liar breaks Raft. The link between n1 and n2 is cut, and each of them has a copy of the twin n3.
# So each side has a majority, elects a leader and commits its own writes. The run is invalid.
# The twin can also cause two leaders before the cut, and a simulated run then ends there.
version: 1
name: raft
protocol: raft
nodes: 3
time_limit: 8s
workload: {name: register, keys: 2, concurrency_per_key: 6, mix: {read: 1, write: 1}}
load: {concurrency: 8, rate: 100}
client: {operation_timeout: 500ms}
node: {twins: n3, twin-sides: "n1|n2"}
faults:
  events:
    - {at: 1s, for: 6s, fault: packets, shape: loss, share: 100%, target: "n1>n2,n2>n1"}
expect: {operations: 20}
