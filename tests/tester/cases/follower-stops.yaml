# A replica stops following for good, which its model allows.
# expect: vacuous
# says: still differed .*n1 against n2
version: 1
seed: 1
system: {folder: ../follower, mode: stops}
nodes: 2
time_limit: 3s
workload: {name: register}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s, retry: false}
expect: {operations: 5, recovery: 2s}
faults: {events: [{at: 500ms, for: 1s, fault: partition, shape: isolate-one, target: n2}]}
