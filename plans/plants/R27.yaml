# Reproduces R27: a leader keeps the match index of a follower that has lost its data.
#
# A follower's folder is emptied. With the bug, the leader never sends it the entries that it had acknowledged, so
# reads at that node time out. Without the bug, it catches up and votes again.
version: 1
name: R27
nodes: 3
time_limit: 10s
workload: {name: register, keys: 8}
load: {concurrency: 6, rate: 100}
faults:
  events:
    - {at: 3s, for: 2s, fault: disk, shape: delete, target: follower, files: "*"}
plants: [R27]
expect: {recovery: 5s}
