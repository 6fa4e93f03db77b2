# Every key of a plan for Multi-Paxos.
version: 1
name: every-multipaxos-key
protocol: multipaxos
nodes: 3
time_limit: 3s
load: {concurrency: 4, rate: 100}
node:
  read-mode: lease
  snapshot-every: 500
  snapshot-keep: 100
  snapshot-chunk-bytes: 65536
  append-bytes-max: 65536
  election-timeout: 800ms
  heartbeat: 80ms
  clock-drift-max: 50ms
  window: 64
  accept-quorum: 2
  duel: false
  open-bytes-max: 1048576
