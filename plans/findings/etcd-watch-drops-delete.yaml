# After a compaction at the revision of a delete, a watch from that revision skips the delete.
# Source: etcd's issue 18089, https://github.com/etcd-io/etcd/issues/18089
# Version: etcd-server 3.4, from Debian 12
# Shows: watch-gap
# Cure: --set compaction=off
version: 1
name: etcd-watch-drops-delete
system: etcd
time_limit: 15s
workload: revisions
load: {concurrency: 10, rate: 400}
faults: {}
