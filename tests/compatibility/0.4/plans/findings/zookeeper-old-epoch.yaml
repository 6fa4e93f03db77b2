# A follower that is killed between saving the leader's snapshot and saving its epoch never starts again.
# Source: ordeal search
# Version: zookeeper 3.8.0, from Debian 12
# Shows: crashed
# Cure: none known
version: 1
name: zookeeper-old-epoch
system: zookeeper
time_limit: 40s
stop_at_violation: true
workload: {name: set}
load: {concurrency: 6, rate: 100}
client: {operation_timeout: 1s}
faults:
  events:
    # The old leader misses so many writes of the new epoch that it is sent a snapshot.
    - {at: 2s, for: 12s, fault: partition, shape: isolate-one, target: leader}
    - {at: 13s, when: file-call, call: create, file: "version-#/currentEpoch.tmp", for: 100ms, fault: kill, target: that-node}
