# Only processes beside the server have the false time.
# expect: vacuous
# says: still sees the real time
# sample: yes
version: 1
seed: 1
system: {folder: ../bystanders}
time_limit: 2s
workload: {name: unique-ids}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 500ms, for: 1s, fault: clock, shape: jump-back, by: 1s, target: n1}]}
