# Every key of a plan for Redlock, and every fault of a lock client.
version: 1
name: every-lock-key
protocol: redlock
nodes: 5
time_limit: 20s
workload: {name: lock, keys: 2, extensions_max: 2}
load: {concurrency: 4, rate: 40}
lock: {ttl: 800ms, fencing: naive, work: 5ms, server_timeout: 100ms, retry_delay: 20ms}
node: {durability: no-sync, expiry-clock: wall, restart-delay: 1s}
faults:
  events:
    - {at: 1s, for: 1s, fault: pause, target: client}
    - {at: 3s, for: 1s, fault: pause, target: client-holding}
    - {at: 5s, for: 1s, fault: clock, shape: jump-back, target: client-acquiring, by: 1s}
    - {at: 7s, for: 1s, fault: partition, shape: isolate-one, target: client}
    - {at: 9s, for: 1s, fault: partition, shape: halves, target: clients}
    - {at: 11s, for: 1s, fault: partition, shape: bare-majority, target: clients}
    - {at: 13s, for: 1s, fault: partition, shape: one-way, target: client}
expect: {operations: 0, faults: 0}
