# The clients give up so soon that their requests pile up, before any fault.
# expect: vacuous
# says: the load may be the cause.*Raise client.operation_timeout
version: 1
seed: 1
system: {folder: ../toy, server: backlog}
time_limit: 8s
workload: {name: register}
load: {concurrency: 8, rate: 100}
client: {operation_timeout: 200ms}
expect: {operations: 1, recovery: 2s}
faults: {events: [{at: 3s, for: 500ms, fault: pause, target: n1}]}
