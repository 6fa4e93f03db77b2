# Makes ZooKeeper 3.8.0 lose committed writes.
#
# 1. While n1 is down, n2 and n3 commit writes. Then n3 is killed.
# 2. n1 returns behind a slow link, and n2 starts a new epoch with it. n1 accepts the epoch, and times out before it has caught up.
# 3. n2 is killed, and n3 returns. n1 has the higher epoch, so it wins the election although it lacks those writes.
# 4. n3 discards them, and logs `Truncating log to get in sync with the leader`.
#
# The sequence resembles ZOOKEEPER-4643 (https://github.com/apache/zookeeper/pull/2028), in which a follower records
# a new epoch before the transactions that belong to it. Later versions are not tested.
version: 1
name: zookeeper-data-loss
system: zookeeper
nodes: 3
time_limit: 32s
workload: {name: set}
load: {concurrency: 6, rate: 50}
client: {operation_timeout: 1s}
faults:
  events:
    - {at: 1s, for: 3s, fault: kill, target: n1}
    - {at: 3500ms, for: 19s, fault: kill, target: n3}
    # The round trip exceeds syncLimit, which is 1 s in this system.
    - {at: 3500ms, for: 16s, fault: packets, shape: delay, target: n1, delay: 700ms}
    - {at: 20s, for: 11s, fault: kill, target: n2}
expect: {operations: 50, recovery: 30s}
