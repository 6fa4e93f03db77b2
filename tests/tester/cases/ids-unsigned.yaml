# Correct ids from 2^63 on.
# expect: valid
# sample: yes
version: 1
seed: 1
system: {folder: ../toy, server: ids, mode: unsigned}
time_limit: 1s
workload: {name: unique-ids}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
