# Partitions, kills and steps down MongoDB's primary. It is valid, and with `--set w=1` it loses acknowledged writes.
version: 1
name: mongodb
system: mongodb
time_limit: 50s
workload: {name: set}
load: {concurrency: 9, rate: 100}
client: {operation_timeout: 1s}
faults:
  events:
    - {at: 2s, for: 1s, fault: step-down}
    - {at: 8s, for: 7s, fault: partition, shape: isolate-one, target: leader}
    - {at: 21s, for: 4s, fault: kill, target: leader}
    - {at: 34s, for: 1s, fault: step-down}
expect: {operations: 500, recovery: 30s}
