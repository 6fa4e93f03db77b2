# A lock holder's member is paused for longer than the lease. Others take the lock, and the late write erases their updates.
# Source: Jepsen, etcd 3.4.3, https://jepsen.io/analyses/etcd-3.4.3
# Version: etcd-server 3.4, from Debian 12
# Shows: lost
# Cure: --set guard=yes
version: 1
name: etcd-lock-lost-update
system: {folder: etcd-locks, guard: "no"}
time_limit: 24s
faults:
  events:
    - {at: 1s, for: 5s, fault: pause, target: n1}
    - {at: 9s, for: 5s, fault: pause, target: n2}
    - {at: 17s, for: 5s, fault: pause, target: n3}
expect: {operations: 30}
