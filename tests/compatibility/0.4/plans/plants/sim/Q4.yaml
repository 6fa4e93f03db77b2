# Reproduces Q4: a write that missed its quorum is reported as a definite failure.
#
# Messages take random times, and a node gives up after 150 ms. Some writes have then reached a replica, but too few
# acknowledgements are back. With the bug the client hears that nothing happened, and a later read returns the value.
version: 1
name: Q4
protocol: quorum
nodes: 3
time_limit: 10s
workload: {name: register, keys: 2, concurrency_per_key: 10, mix: {read: 1, write: 1}}
load: {concurrency: 10, rate: 200}
client: {operation_timeout: 2s}
node: {request-timeout: 150ms}
faults:
  standing:
    - {fault: packets, shape: delay, target: all, delay: 20ms, jitter: 50ms}
expect: {operations: 20}
plants: [Q4]
