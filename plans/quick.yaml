# A ten-second smoke test of the machine and the build.
version: 1
name: quick
time_limit: 10s
workload: {name: register, keys: 8}
load: {concurrency: 10, rate: 200}
client: {operation_timeout: 1s, attempt_timeout: 400ms}
faults:
  random:
    kinds: [partition, kill, pause]
    shapes: [isolate-one, halves, one-way]
    targets: [leader, follower, minority, one]
    gap: [500ms, 1s]
    duration: [1s, 2s]
expect: {operations: 200, faults: 1}
