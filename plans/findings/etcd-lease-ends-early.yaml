# A leader that was paused revokes leases when it resumes, although its successor has renewed them all the time.
# Source: etcd's issue 15247, https://github.com/etcd-io/etcd/issues/15247
# Version: etcd-server 3.4, from Debian 12
# Shows: expired-early
# Cure: --nemesis none
version: 1
name: etcd-lease-ends-early
system: etcd
time_limit: 40s
workload: {name: leases, ttl_ms: 3000, renewals: 100000}
load: {concurrency: 9, rate: 100}
client: {operation_timeout: 500ms}
faults:
  events:
    - {at: 2s, for: 7s, fault: pause, target: leader}
    - {at: 14s, for: 7s, fault: pause, target: leader}
    - {at: 26s, for: 7s, fault: pause, target: leader}
