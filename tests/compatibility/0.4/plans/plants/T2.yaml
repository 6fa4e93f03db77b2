# Reproduces T2: a home in doubt is told to abort while the votes are still being collected.
#
# The vote of n3 takes 300 ms. The other home asks for the outcome after 100 ms, and with the bug it hears that the
# transaction has aborted. Then the last vote arrives, and n3 alone commits.
version: 1
name: T2
protocol: sharded
nodes: 3
time_limit: 20s
workload: {name: bank, accounts: 8, transfer_max: 10}
load: {concurrency: 6, rate: 5}
client: {operation_timeout: 2s}
faults:
  standing:
    - {fault: packets, shape: delay, target: n3, delay: 150ms}
expect: {operations: 10}
plants: [T2]
