# Only partitions, in every shape.
version: 1
name: partition
time_limit: 60s
load: {concurrency: 20, rate: 500}
client: {operation_timeout: 1s, attempt_timeout: 400ms}
faults:
  random:
    kinds: [partition]
    shapes: [isolate-one, halves, majority-ring, bridge, one-way, random]
    targets: [leader, leader, follower, minority, one]
    gap: [500ms, 1500ms]
    duration: [2s, 4s]
expect: {operations: 2000}
