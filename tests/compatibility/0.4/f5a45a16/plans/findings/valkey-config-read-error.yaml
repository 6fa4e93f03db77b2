# A read of valkey.conf fails at a start. The server goes on with its defaults: no cluster, no append-only file, no data.
# Source: ordeal search
# Version: Valkey 9.1.0, from conda-forge
# Shows: node-not-recovered
# Cure: none known
version: 1
name: valkey-config-read-error
system: valkey-cluster
time_limit: 8s
workload: {name: counter}
load: {concurrency: 6, rate: 100}
client: {operation_timeout: 1s}
faults:
  events:
    - {at: 2s, for: 100ms, fault: kill, target: n1}
    - {at: 2050ms, when: file-call, call: read, file: valkey.conf, node: n1, for: 400ms, fault: disk, shape: read-error,
       calls: 1, target: that-node}
expect: {recovery: 10s}
