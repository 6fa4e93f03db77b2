# Idle clients keep their connections, so none of the eight workers is free for another client.
# expect: valid or vacuous or unknown
version: 1
seed: 1
system: {folder: ../toy, server: eight_workers, client: keeping_client}
time_limit: 6s
workload: {name: register}
load: {concurrency: 20, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 3s}
faults:
  events:
    - {at: 1s, for: 300ms, fault: kill, target: n1}
    - {at: 3s, for: 500ms, fault: pause, target: n1}
