# A register protected by the lock. Paused holders write late, so the register is not linearizable. With `--fencing
# majority` it is.
version: 1
name: register
protocol: redlock
nodes: 5
time_limit: 6s
workload: {name: register, keys: 1, mix: {read: 2, write: 1, cas: 4}}
load: {concurrency: 2, rate: 40}
client: {operation_timeout: 1s}
lock: {ttl: 500ms, fencing: none}
faults:
  events:
    - {at: 200ms, for: 1200ms, fault: pause, target: client}
    - {at: 2000ms, for: 1200ms, fault: pause, target: client}
    - {at: 3800ms, for: 1200ms, fault: pause, target: client}
expect: {operations: 3}
