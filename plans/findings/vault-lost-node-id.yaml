# A node that loses power after it has joined loses the file with its id.
# It draws a new id, is told that it is no member, and seals itself for good.
# Source: ordeal search
# Version: Vault 2.0.1, from conda-forge
# Shows: node-not-recovered
# Cure: --set node_id=synced
version: 1
name: vault-lost-node-id
system: {folder: vault, node_id: unsynced}
nodes: 4
spares: 1
time_limit: 90s
workload: {name: register}
load: {concurrency: 6, rate: 20}
client: {operation_timeout: 1s}
faults:
  events:
    - {round: 1, at: 0s, for: 100ms, fault: members, shape: add, target: n4}
    - {round: 2, at: 0s, for: 100ms, fault: power, target: n4}
expect: {operations: 10, recovery: 30s}
