# An hour of adds and removes on a set of about 100 elements, under faults. Run it with `ordeal sim`. The `replicas`
# finding reports the most entries that any node held.
version: 1
name: set-hour
protocol: crdt
time_limit: 1h
workload: {name: crdt-set, keys: 1, elements_per_key: 1000000, size: 100}
load: {concurrency: 10, rate: 30}
faults:
  random: {targets: [minority, one], gap: [5s, 15s], duration: [2s, 4s]}
