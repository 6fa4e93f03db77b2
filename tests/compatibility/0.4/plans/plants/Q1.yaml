# Reproduces Q1: a read answers before its repair is stored.
#
# A write of n1 reaches n2 at once, and the other nodes 300 ms later. With the bug, a read at n2 returns the new value
# while its repair is still on the way. A read among n3, n4 and n5 then returns the old one.
version: 1
name: Q1
protocol: quorum
nodes: 5
time_limit: 20s
workload: {name: register, keys: 1, concurrency_per_key: 10, mix: {read: 20, write: 1}}
load: {concurrency: 10, rate: 200}
client: {operation_timeout: 2s}
faults:
  standing:
    - {fault: packets, shape: delay, target: "n1>n3,n1>n4,n1>n5", delay: 300ms}
    - {fault: packets, shape: delay, target: "n2>n3,n2>n4,n2>n5", delay: 50ms}
expect: {operations: 50}
plants: [Q1]
