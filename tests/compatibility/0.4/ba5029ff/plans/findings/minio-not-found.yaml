# n4 misses some writes. Then it is the only node that n1 can reach, and their metadata differ.
# MinIO answers 404 NoSuchKey for an acknowledged object, although three drives hold it.
# Source: random faults
# Version: MinIO 2025-01-20, from conda-forge
# Shows: non-linearizable
# Cure: none known
version: 1
name: minio-not-found
system: minio
time_limit: 30s
stop_at_violation: true
workload: {name: register, keys: 8, operations_per_key: 2000, mix: {read: 1, write: 1}}
load: {concurrency: 8, rate: 30}
client: {operation_timeout: 2s}
faults:
  events:
    - {at: 4s, for: 5s, fault: kill, target: n4}
    - {at: 8500ms, for: 20s, fault: kill, target: "n2,n3"}
expect: {recovery: 150s, operations: 10}
