# Later faults go on without a node that crashed at its restart.
# expect: invalid
# says: n2 crashed with exit code 7
# says: 2 requested, 2 took effect, 2 healed
# never says: already down|could not verify
version: 1
seed: 1
system: {folder: ../toy, server: bad_ends, mode: no-restart}
nodes: 2
time_limit: 3s
workload: {name: set}
load: {concurrency: 2, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 1s}
faults:
  events:
    - {at: 300ms, for: 200ms, fault: kill, target: all}
    - {at: 1500ms, for: 200ms, fault: pause, target: all}
