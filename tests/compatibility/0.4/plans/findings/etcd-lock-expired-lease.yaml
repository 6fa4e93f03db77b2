# A client's lease expires while it waits for a lock. etcd then tells it that it holds the lock, and tells the next client too.
# Source: Jepsen, etcd 3.4.3, https://jepsen.io/analyses/etcd-3.4.3
# Version: etcd 3.4.3, from conda-forge
# Shows: overlap
# Cure: --set renew=always
version: 1
name: etcd-lock-expired-lease
system:
  folder: etcd-locks
  renew: held
  server: /opt/etcd-3.4.3/bin/etcd
  install: micromamba create -y -p /opt/etcd-3.4.3 -c conda-forge etcd=3.4.3
time_limit: 25s
workload: {name: mutex, keys: 1}
# At this rate each lock is held for a while, so clients wait for longer than their leases.
load: {concurrency: 9, rate: 3}
client: {operation_timeout: 20s}
expect: {operations: 20}
