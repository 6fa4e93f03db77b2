# A watch that asks for its progress is told the current revision, before it has got the changes up to there.
# Source: etcd's issue 15220, https://github.com/etcd-io/etcd/issues/15220
# Version: etcd-server 3.4, from Debian 12
# Shows: watch-progress
# Cure: --set progress=periodic
version: 1
name: etcd-early-progress
system: {folder: etcd, progress: requested, compaction: "off"}
time_limit: 5s
workload: revisions
load: {concurrency: 10, rate: 200}
faults: {}
