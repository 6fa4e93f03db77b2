# All nodes forward to the one that is paused, although a majority still runs.
# expect: invalid
# says: served: invalid
# says: pause n1 .* failed
version: 1
seed: 1
system: {folder: ../toy, server: rejoins_late, mode: 0}
nodes: 3
time_limit: 4s
workload: {name: register}
load: {concurrency: 3, rate: 60}
expect: {served: 90%}
faults:
  events:
    - {at: 1s, for: 2s, fault: pause, target: n1}
