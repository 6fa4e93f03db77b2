# The delay keeps acknowledgements in flight, so some are waiting in the socket when a paused leader resumes.
# By then another node leads and has accepted writes. The old leader takes the waiting acknowledgements as
# proof that it still leads, and answers the reads that arrived during the pause.
version: 1
name: stale-ack
system: {folder: ../store, bugs: stale-ack}
time_limit: 20s
workload: {name: register, keys: 4, concurrency_per_key: 8, operations_per_key: 2000, mix: {read: 2, write: 1}}
load: {concurrency: 15, rate: 100}
client: {operation_timeout: 1s}
faults:
  standing:
    - {fault: packets, shape: delay, target: all, delay: 20ms, jitter: 1ms}
  events:
    - {at: 1s, every: 3s, for: 1500ms, fault: pause, target: leader}
