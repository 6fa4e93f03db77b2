version: 1
name: my-test

# Yours to change.
time_limit: 2s
faults:
  events: []

# The lesson's.
nodes: 3
workload: {name: register, keys: 1, mix: {read: 8, write: 2}}
load: {concurrency: 1, rate: 100}
client: {operation_timeout: 1s, sticky: false}   # each read goes to a random node
expect: {operations: 5}
