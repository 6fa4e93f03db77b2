# Shows why Multi-Paxos needs a single distinguished proposer.
#
# Once the first command is chosen, two of the three nodes compete for leadership. Each prepares a higher ballot when it
# sees the other's, and pre-empts it before it can propose anything. The report shows rising ballots, many leader
# changes a second and no successful requests. The run is invalid. With `duel: false` the same cluster serves all
# clients, because a pre-empted node backs off.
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
