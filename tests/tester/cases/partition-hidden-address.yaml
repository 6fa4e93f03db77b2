# The same store, with traffic that the cut misses.
# expect: vacuous
# says: dropped 0 of
# says: hit none of the system's packets
# sample: yes
version: 1
seed: 1
system: {folder: ../second-address, device: lo}
time_limit: 2s
workload: {name: register}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 500ms, for: 1s, fault: partition, shape: isolate-one, target: n2}]}
