# The examiner must not fill the queue itself, and then blame it.
# expect: valid or vacuous
version: 1
seed: 1
system: {folder: ../toy, server: bounded_queue, mode: 20}
time_limit: 30s
workload: {name: queue}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 4s}
faults: {random: {kinds: [pause], rounds: true, duration: [200ms, 300ms], gap: [1s, 1s]}}
