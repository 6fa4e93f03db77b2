# With the read concern local, a primary that is cut off shows writes that it later rolls back.
# Source: Jepsen, MongoDB stale reads, https://aphyr.com/posts/322-jepsen-mongodb-stale-reads
# Version: mongodb 8, from conda-forge
# Shows: non-linearizable
# Cure: --set reads=linearizable
version: 1
name: mongodb-dirty-read
system: {folder: mongodb, reads: local}
time_limit: 14s
workload: {name: register, mix: {read: 5, write: 3, cas: 2}}
load: {concurrency: 9, rate: 100}
client: {operation_timeout: 1s}
faults:
  events:
    - {at: 2s, for: 8s, fault: partition, shape: isolate-one, target: leader}
expect: {recovery: 30s}
