# Reproduces K2: a node merges a snapshot into its old state, so deleted keys come back.
#
# A follower is isolated until the others have compacted the entries that it needs, some of which are deletes. It then
# installs a snapshot, and keeps its old values of those keys. Its clients read them.
version: 1
name: K2
time_limit: 15s
workload:
  name: register
  mix: {read: 5, write: 3, cas: 2, delete: 2}
load: {concurrency: 10, rate: 300}
client: {operation_timeout: 1s}
faults:
  events:
    - {at: 1s, every: 5s, for: 3s, fault: partition, shape: isolate-one, target: follower}
node:
  snapshot-every: 20
  snapshot-keep: 5
  election-timeout: 500ms
  heartbeat: 50ms
plants: [K2]
expect: {operations: 500, faults: 1}
