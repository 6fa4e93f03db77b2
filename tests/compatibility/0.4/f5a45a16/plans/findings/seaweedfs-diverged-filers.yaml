# Filers are killed before the others have copied their last changes. The others never get those files.
# Source: ordeal search
# Version: SeaweedFS 4.18, from conda-forge
# Shows: diverged
# Cure: one store that all filers share, not tried
version: 1
name: seaweedfs-diverged-filers
system: seaweedfs
time_limit: 14s
workload: {name: set}
load: {concurrency: 6, rate: 150}
client: {operation_timeout: 1s}
faults:
  events:
    - {at: 2s, for: 6s, fault: kill, target: n3}
    - {at: 7s, for: 500ms, fault: kill, target: n1}
    - {at: 7s, for: 500ms, fault: kill, target: n2}
expect: {recovery: 40s}
