# Reproduces T5 in the simulator: undoing a step that has not arrived leaves no mark.
#
# A step is late, so the coordinator gives up and undoes it. The undo overtakes the step. With the bug the step then runs,
# although its transfer has failed, and the final balances are wrong.
version: 1
name: T5
protocol: sharded
nodes: 3
time_limit: 20s
workload: {name: bank, accounts: 8, transfer_max: 10}
load: {concurrency: 6, rate: 40}
client: {operation_timeout: 2s}
model: bank-transfers
node: {commit: saga, vote-timeout: 50ms}
sim: {slow: 20%, slow_max: 300ms, overtaking: true}
expect: {operations: 20}
plants: [T5]
