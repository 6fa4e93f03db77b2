# The node that is killed only forwards, so the other two go on serving.
# expect: valid
# says: served: valid
# says: kill n2 .* passed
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
    - {at: 1s, for: 2s, fault: kill, target: n2}
