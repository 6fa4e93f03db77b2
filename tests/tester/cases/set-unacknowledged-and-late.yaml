# Elements that were read but never acknowledged reach the other node after the first final reads.
# expect: valid
version: 1
seed: 1
system: {folder: ../eventual, server: quorum_timeout}
time_limit: 3s
workload: {name: set}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 1500ms, for: 1500ms, fault: partition, shape: isolate-one, target: n2}]}
