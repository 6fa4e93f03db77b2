# A follower throws an exception while it catches up, and leaves a gap in its log. After a restart it lacks committed writes.
# Source: ordeal search
# Version: zookeeper 3.8.0, from Debian 12
# Shows: non-linearizable
# Cure: none known
version: 1
name: zookeeper-log-gap
system: zookeeper
time_limit: 50s
workload: {name: register, keys: 8, operations_per_key: 60, concurrency_per_key: 4}
load: {concurrency: 12, rate: 400}
client: {operation_timeout: 1s}
faults:
  events:
    # The exception needs a write in flight while the follower catches up, so the plan tries several times.
    - {at: 3s, for: 100ms, fault: kill, target: n1}
    - {at: 12s, for: 100ms, fault: kill, target: n1}
    - {at: 21s, for: 100ms, fault: kill, target: n1}
    - {at: 30s, for: 100ms, fault: kill, target: n1}
    - {at: 39s, for: 100ms, fault: kill, target: n1}
