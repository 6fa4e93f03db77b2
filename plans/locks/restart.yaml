# A lock server forgets a lock when it restarts.
#
# The first holder gets its lock from only n1, n2 and n3. It is slow, but stays well within its lease. n3 keeps locks in
# memory and restarts, and then n3, n4 and n5 grant the lock to a second client. With `--fencing majority` the resource
# rejects the first holder's write.
version: 1
name: restart
protocol: redlock
nodes: 5
time_limit: 7s
workload: {name: lock, keys: 1, extensions_max: 0}
load: {concurrency: 2, rate: 10}
client: {operation_timeout: 1s}
lock: {ttl: 10s, fencing: none, server_timeout: 300ms, retry_delay: 300ms}
node: {durability: none}
faults:
  events:
    - {at: 0s, for: 2500ms, fault: partition, shape: bare-majority, target: clients}
    - {at: 0s, for: 6s, fault: pause, target: client}
    - {at: 3s, for: 100ms, fault: kill, target: n3}
expect: {operations: 3}
