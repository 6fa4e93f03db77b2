# A delay misses that traffic too.
# expect: vacuous
# says: affected 0 of
version: 1
seed: 1
system: {folder: ../second-address, device: lo}
time_limit: 2s
workload: {name: register}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 500ms, for: 1s, fault: packets, shape: delay, target: n2}]}
