# The same as locks/pause, with a lease in a replicated log. It also works with `--protocol multipaxos`. Two clients
# never hold the lock at once, but an update is still lost. With `--fencing majority` the resource rejects the first
# holder's write.
version: 1
name: lease
protocol: raft
nodes: 3
time_limit: 3s
workload: {name: lock, keys: 1, extensions_max: 0}
load: {concurrency: 2, rate: 40}
client: {operation_timeout: 1s}
lock: {ttl: 800ms, fencing: none, server_timeout: 500ms}
faults:
  events:
    - {at: 200ms, for: 2s, fault: pause, target: client}
expect: {operations: 3}
