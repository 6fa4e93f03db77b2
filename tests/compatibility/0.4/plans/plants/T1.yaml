# Reproduces T1: a restart forgets the prepared transactions.
#
# On slow links, a home is often in doubt when it is killed. The coordinator has its vote and commits. With the bug the
# home acknowledges a commit that it no longer knows, so only half of the transfer happens.
version: 1
name: T1
protocol: sharded
nodes: 3
time_limit: 20s
workload: {name: bank, accounts: 8, transfer_max: 10}
load: {concurrency: 6, rate: 40}
client: {operation_timeout: 2s}
faults:
  standing:
    - {fault: packets, shape: delay, target: all, delay: 20ms}
  events:
    - {at: 500ms, every: 700ms, for: 100ms, fault: kill, target: one}
expect: {operations: 20, faults: 10}
plants: [T1]
