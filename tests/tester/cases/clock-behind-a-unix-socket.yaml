# The proxy reaches the back end, which still sees the real time, through a Unix socket.
# expect: vacuous
# says: still sees the real time
# sample: yes
version: 1
seed: 1
system: {folder: ../toy, server: behind_a_proxy, mode: unix}
time_limit: 3s
workload: {name: unique-ids}
load: {concurrency: 2, rate: 100}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 1s, for: 1s, fault: clock, shape: jump-back, by: 500ms, target: n1}]}
