# A server that is killed between creating postmaster.pid and writing it never starts again.
# Source: ordeal search
# Version: postgresql 15, from Debian 12
# Shows: crashed
# Cure: none known
version: 1
name: postgresql-empty-pid-file
system: postgresql-standby
time_limit: 15s
stop_at_violation: true
faults:
  events:
    - {at: 2s, for: 100ms, fault: kill, target: n2}
    - {at: 2050ms, when: file-call, call: write, file: db/postmaster.pid, follows: create db/postmaster.pid, node: n2,
       for: 100ms, fault: kill, target: that-node}
