nodes: 3
time_limit: 1s
workload:
  name: register
  keys: 1
  mix:
    read: 1
    write: 3
load:
  concurrency: 3
  rate: 20
faults:
  standing:
    - fault: transfer
      target: n1
    - fault: packets
      shape: delay
      target: n3
      delay: 40ms
expect:
  operations: 1
version: 1
name: far-node
protocol: raft
