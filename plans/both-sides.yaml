# Writes on both sides of a partition. Run it as it is, and then with `--protocol raft`. The line "writes accepted
# during partitions" shows the trade-off that each protocol makes.
version: 1
name: both-sides
protocol: crdt
time_limit: 20s
workload: {name: causal-register}
load: {concurrency: 20, rate: 300}
client: {operation_timeout: 1s}
faults:
  events:
    - {at: 2s, for: 6s, fault: partition, shape: halves, target: "n1,n2"}
    - {at: 12s, for: 6s, fault: partition, shape: halves, target: "n4,n5"}
