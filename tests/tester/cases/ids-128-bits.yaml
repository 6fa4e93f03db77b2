# Correct ids of 128 bits.
# expect: valid
version: 1
seed: 1
system: {folder: ../toy, server: ids, mode: wide}
time_limit: 1s
workload: {name: unique-ids}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
