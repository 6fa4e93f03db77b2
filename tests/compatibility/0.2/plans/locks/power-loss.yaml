# The first holder gets its lock from n1, n2 and n3 alone, and is slow, though well within its lease.
# n3 has not synced the lock when it loses power, and n3, n4 and n5 grant it to a second client.
# The first is paused before its read: a fenced read is synced, and would save the lock, which is in the same log.
# It wakes and writes while the second is between read and write. With `--fencing majority` the resource refuses one of them.
version: 1
name: power-loss
protocol: redlock
nodes: 5
time_limit: 9s
workload: {name: lock, keys: 1, extensions_max: 0}
load: {concurrency: 2, rate: 10}
client: {operation_timeout: 1s}
lock: {ttl: 10s, fencing: none, server_timeout: 300ms, retry_delay: 300ms}
node: {durability: no-sync}
faults:
  events:
    - {at: 0s, for: 2500ms, fault: partition, shape: bare-majority, target: clients}
    - {at: 0s, for: 5500ms, fault: pause, target: client-holding}
    - {at: 3s, for: 100ms, fault: power, target: n3}
    - {at: 3s, for: 5s, fault: pause, target: client}
expect: {operations: 2}
