# A lock server loses an unsynced lock in a power loss.
#
# The first holder gets its lock from only n1, n2 and n3. It is slow, but stays well within its lease. n3 loses power
# before it has synced the lock, and then n3, n4 and n5 grant the lock to a second client. The first holder is paused
# before its read, because a fenced read syncs the log and would save the lock. It resumes and writes between the second
# client's read and write. With `--fencing majority` the resource rejects one of them.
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
