version: 1
name: four-nodes
seed: 76381000

# Yours to change.
time_limit: 6s
load:
  concurrency: 8   # clients; each keeps to one node
  rate: 60         # operations a second, over all clients
faults:
  events:
    - {at: 1s, for: 4s, fault: partition, shape: halves, target: "n1,n2"}

# The lesson's.
nodes: 4
workload: {name: register, keys: 4, mix: {read: 5, write: 5}}
client: {operation_timeout: 400ms}
node: {election-timeout: 500ms, heartbeat: 50ms}
plants: [R22]
expect: {operations: 50, faults: 1}   # with less, the run is vacuous
