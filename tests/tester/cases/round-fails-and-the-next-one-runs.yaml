# The store hangs after each pause, and a restart cures it. Only the loss by the planned kill is blamed.
# expect: invalid
# says: restart: recovered
# says: pause n1 .* never +not checked .* failed
# says: kill n1 .* lost write.* failed
# flags: --nemesis pause,kill --recovery 2s
version: 1
seed: 1
system: {folder: ../toy, server: stuck_after_pause, mode: 600}
time_limit: 20s
workload: {name: set}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
