# The active node is paused until another has taken over. It then answers reads from its old state until it has stepped down,
# which the slow disk delays.
# Source: ordeal search
# Version: Vault 2.0.1, from conda-forge
# Shows: non-linearizable
# Cure: none known
version: 1
name: vault-paused-leader
system: vault
time_limit: 23s
stop_at_violation: true
workload: {name: register, keys: 2, operations_per_key: 2000, concurrency_per_key: 15, mix: {read: 3, write: 1, cas: 0}}
load: {concurrency: 30, rate: 100}
client: {operation_timeout: 1s}
faults:
  events:
    - {at: 1s, for: 9s, fault: disk, shape: slow, delay: 500ms, target: leader}
    - {at: 1500ms, for: 6s, fault: pause, target: leader}
    - {at: 12s, for: 9s, fault: disk, shape: slow, delay: 500ms, target: leader}
    - {at: 12500ms, for: 6s, fault: pause, target: leader}
expect: {recovery: 30s}
