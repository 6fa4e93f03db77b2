# For teaching: why Multi-Paxos needs one proposer that the others leave alone.
#
# As soon as a first command is chosen two of the three nodes both want to lead. Each prepares a higher ballot when it hears of the other's, and so
# deposes it before it has proposed anything. The report shows the ballots rise, the leaders change many times a second and nobody being served:
# the run ends invalid. With `duel: false` the same cluster serves everybody, because a node that hears of a higher ballot backs off.
version: 1
name: duel
protocol: multipaxos
nodes: 3
time_limit: 20s
workload:
  name: register
  keys: 4
  operations_per_key: 400
  concurrency_per_key: 4
  mix: {read: 5, write: 5}
load: {concurrency: 10, rate: 200}
client: {operation_timeout: 1s, sticky: true}
node:
  duel: true
  election-timeout: 500ms
  heartbeat: 50ms
expect: {operations: 0, recovery: 10s}
