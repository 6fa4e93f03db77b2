# A node that is killed between creating tc.log and writing it never starts again.
# Source: ordeal search
# Version: mariadb-server 10.11 and galera-4, from Debian 12
# Shows: crashed
# Cure: none known
version: 1
name: galera-empty-tc-log
system: galera
time_limit: 45s
stop_at_violation: true
workload: {name: set}
faults:
  events:
    - {at: 2s, for: 100ms, fault: kill, target: n2}
    - {at: 2050ms, when: file-call, call: write, file: db/tc.log, follows: create db/tc.log, node: n2,
       for: 100ms, fault: kill, target: that-node}
