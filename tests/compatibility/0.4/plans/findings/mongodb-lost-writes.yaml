# A primary that is cut off acknowledges writes with w=1, and rolls them back when it rejoins.
# Source: Jepsen, MongoDB, https://aphyr.com/posts/284-jepsen-mongodb
# Version: mongodb 8, from conda-forge
# Shows: lost
# Cure: --set w=majority
version: 1
name: mongodb-lost-writes
system: {folder: mongodb, w: "1"}
time_limit: 14s
workload: {name: set}
load: {concurrency: 9, rate: 100}
client: {operation_timeout: 1s}
faults:
  events:
    - {at: 2s, for: 8s, fault: partition, shape: isolate-one, target: leader}
expect: {recovery: 30s}
