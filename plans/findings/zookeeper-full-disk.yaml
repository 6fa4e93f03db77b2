# A node whose disk was full for one write catches up in memory alone. Its log keeps the gap, so a restart loses committed writes.
# Source: ordeal search
# Version: zookeeper 3.8.0, from Debian 12
# Shows: lost
# Cure: none known
version: 1
name: zookeeper-full-disk
system: zookeeper
nodes: 3
time_limit: 30s
workload: {name: set}
load: {concurrency: 6, rate: 50}
client: {operation_timeout: 1s}
faults:
  events:
    - {at: 2s, for: 2s, fault: disk, shape: full, target: n1, calls: 1}
    - {at: 9s, for: 2s, fault: disk, shape: full, target: n2, calls: 1}
    - {at: 16s, for: 2s, fault: disk, shape: full, target: n3, calls: 1}
    - {at: 24s, for: 100ms, fault: kill, target: all}
expect: {operations: 10, recovery: 45s}
