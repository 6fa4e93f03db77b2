# A new leader hands out file keys that the old one had assigned, and that no volume has stored yet.
# Source: ordeal run
# Version: SeaweedFS 4.18, from conda-forge
# Shows: duplicated
# Cure: --set sequencer=snowflake
version: 1
name: seaweedfs-repeated-id
system: {folder: seaweedfs, sequencer: raft}
time_limit: 20s
workload: {name: unique-ids}
load: {concurrency: 6, rate: 100}
faults:
  events:
    - {at: 3s, for: 8s, fault: kill, target: leader}
expect: {recovery: 30s}
