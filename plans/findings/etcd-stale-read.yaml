# A member that is cut off answers reads from its own state, which is out of date.
# Source: Jepsen, etcd and Consul, https://aphyr.com/posts/316-jepsen-etcd-and-consul
# Version: etcd-server 3.4, from Debian 12
# Shows: non-linearizable
# Cure: --set reads=linearizable
version: 1
name: etcd-stale-read
system: {folder: etcd, reads: serializable}
time_limit: 12s
workload: {name: register, mix: {read: 5, write: 3, cas: 2}}
load: {concurrency: 9, rate: 100}
client: {operation_timeout: 1s}
faults:
  events:
    # A cut-off leader shows it too, but only if the others elect a new one before the heal.
    - {at: 2s, for: 6s, fault: partition, shape: isolate-one, target: follower}
expect: {recovery: 30s}
