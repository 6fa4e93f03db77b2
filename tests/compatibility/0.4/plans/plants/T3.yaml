# Reproduces T3: reads ignore the locks of prepared writes.
#
# A commit reaches n3 later than the other homes. With the bug, a read in between sees one half of the transfer. Without
# it, that read is aborted.
version: 1
name: T3
protocol: sharded
nodes: 3
time_limit: 20s
workload: {name: bank, accounts: 8, transfer_max: 10}
load: {concurrency: 6, rate: 40}
client: {operation_timeout: 2s}
faults:
  standing:
    - {fault: packets, shape: delay, target: n3, delay: 20ms}
expect: {operations: 20}
plants: [T3]
