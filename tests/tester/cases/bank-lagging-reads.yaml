# A correct bank whose reads lag by a second.
# expect: valid
version: 1
seed: 1
system: {folder: ../toy, server: bank, mode: lagging}
time_limit: 2s
workload: {name: bank}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5}
