# For `ordeal sim`: one set is kept at 100 elements by an hour of adds and removes, under faults. The finding `replicas` says how many
# entries a node held at most.
version: 1
name: set-hour
protocol: crdt
time_limit: 1h
workload: {name: crdt-set, keys: 1, elements_per_key: 1000000, size: 100}
load: {concurrency: 10, rate: 30}
faults:
  random: {targets: [minority, one], gap: [5s, 15s], duration: [2s, 4s]}
