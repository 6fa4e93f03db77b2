version: 1
name: search
nodes: 3
time_limit: 10s
workload: {name: register, keys: 2, mix: {read: 5, write: 5}}
load: {concurrency: 3, rate: 10}
faults:
  random: {kinds: [partition, kill, pause], gap: [500ms, 1s], duration: [500ms, 2s]}
node: {check-quorum: true, election-timeout: 500ms, heartbeat: 50ms}
plants: [R19]
expect: {operations: 10}
