# A failed sync starts crash recovery, and a second one ends it. The postmaster then waits forever.
# Source: ordeal search
# Version: postgresql 18.6, from conda-forge
# Shows: recovery-too-long
# Cure: none known
version: 1
name: postgresql-recovery-hangs
system:
  folder: postgresql-standby
  bin: /opt/postgresql-18/bin
  install: micromamba create -y -p /opt/postgresql-18 -c conda-forge postgresql=18.6
time_limit: 8s
faults:
  events:
    - {at: 2s, for: 3s, fault: disk, shape: sync-error, target: n1}
expect: {operations: 10, recovery: 20s}
