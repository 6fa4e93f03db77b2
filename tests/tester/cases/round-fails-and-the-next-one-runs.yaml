# The store hangs after each pause. A restart cures it, so the run goes on, and the kill is not blamed.
# expect: invalid
# says: restart: recovered
# says: pause n1 .* never .* failed
# says: kill n1 .* passed
# flags: --nemesis pause,kill --recovery 2s
version: 1
seed: 1
system: {folder: ../toy, server: stuck_after_pause, mode: 600}
time_limit: 20s
workload: {name: set}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
