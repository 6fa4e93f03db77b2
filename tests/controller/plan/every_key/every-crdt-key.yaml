# Every key of a plan for the CRDT nodes.
version: 1
name: every-crdt-key
protocol: crdt
nodes: 3
time_limit: 3s
workload: {name: crdt-register, keys: 4, writes_per_key: 32}
load: {concurrency: 4, rate: 100}
client: {sticky: false, tokens: true}
node:
  registers: siblings
  heartbeat: 80ms
  push-interval: 5ms
  catch-up: 200ms
  clock-ahead-max: 5m
  snapshot-keep: 100
  snapshot-chunk-bytes: 65536
  append-bytes-max: 65536
