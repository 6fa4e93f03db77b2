# Late answers to the load's last writes must not confirm that the store still takes new ones.
# expect: invalid
# says: no add (of "s\d" )?was served
version: 1
seed: 1
system: {folder: ../toy, server: slow_at_the_end, mode: refusing}
time_limit: 3s
workload: {name: set}
load: {concurrency: 6, rate: 60}
client: {operation_timeout: 8s}
expect: {operations: 5, recovery: 3s}
faults: {events: [{at: 1s, for: 300ms, fault: pause, target: n1}]}
