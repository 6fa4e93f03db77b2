# The first holder gets its lock from n1, n2 and n3 alone, and is slow, though well within its lease.
# n3 has not synced the lock when it loses power, and n3, n4 and n5 grant it to a second client.
# With `--fencing majority` the resource refuses the first holder's write.
version: 1
name: power-loss
protocol: redlock
nodes: 5
time_limit: 5s
workload: {name: lock, keys: 1, extensions_max: 0}
load: {concurrency: 2, rate: 40}
client: {operation_timeout: 1s}
lock: {ttl: 10s, fencing: none, server_timeout: 500ms}
node: {durability: no-sync}
faults:
  events:
    # An agent tracks unsynced writes from its first fault or lease on. The first two events see to that before any lock is taken.
    - {at: 0s, for: 100ms, fault: pause, target: n3}
    - {at: 0s, for: 1s, fault: partition, shape: isolate-one, target: clients}
    - {at: 0s, for: 2s, fault: partition, shape: bare-majority, target: clients}
    - {at: 0s, for: 3500ms, fault: pause, target: client}
    - {at: 2s, for: 100ms, fault: power, target: n3}
expect: {operations: 3}
