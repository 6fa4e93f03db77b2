system: flights
time_limit: 1s
workload:
  name: seats
load:
  concurrency: 1
  rate: 10
expect:
  operations: 1
version: 1
name: seats-are-kept
