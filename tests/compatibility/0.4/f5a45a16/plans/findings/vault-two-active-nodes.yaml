# A node that got the unseal key twice while it joined stays active after it has lost Raft's leadership.
# Its log has "entering standby mode" twice.
# Source: ordeal run
# Version: Vault 2.0.1, from conda-forge
# Shows: non-linearizable
# Cure: --set unseal_pause=4
version: 1
name: vault-two-active-nodes
system: {folder: vault, unseal_pause: "0.3"}
time_limit: 22s
load: {concurrency: 6, rate: 30}
client: {operation_timeout: 1s}
faults:
  events:
    - {at: 1s, for: 2s, fault: kill, target: n1}
    - {at: 7s, for: 4s, fault: partition, shape: isolate-one, target: leader}
expect: {recovery: 10s}
