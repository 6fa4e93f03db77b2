# InnoDB shows a commit to others before it has written its log, so a kill undoes what a serializable transaction has read.
# Source: MySQL bug 74303, https://bugs.mysql.com/bug.php?id=74303
# Version: mariadb-server 10.11, from Debian 12
# Shows: incompatible-order
# Cure: --set binlog=log-bin
#
# InnoDB releases a transaction's locks before it writes the commit to its log. The writer never gets an answer.
# `ordeal run --system mariadb` can hit this with a random kill. With the cure, the commit is in the binary log before anyone sees it.
version: 1
name: mariadb-undone-commit
system: {folder: mariadb, think_ms: 0}
time_limit: 27s
workload: {name: list-append, keys: 4, steps_max: 2}
load: {concurrency: 16, rate: 100}
faults:
  # While one commit waits for its sync, the later ones are not even written.
  events:
    - {at: 2s, for: 1s, fault: disk, shape: slow, delay: 500ms, target: n1}
    - {at: 2.4s, for: 1s, fault: kill, target: n1}
    - {at: 8s, for: 1s, fault: disk, shape: slow, delay: 500ms, target: n1}
    - {at: 8.4s, for: 1s, fault: kill, target: n1}
    - {at: 14s, for: 1s, fault: disk, shape: slow, delay: 500ms, target: n1}
    - {at: 14.4s, for: 1s, fault: kill, target: n1}
    - {at: 20s, for: 1s, fault: disk, shape: slow, delay: 500ms, target: n1}
    - {at: 20.4s, for: 1s, fault: kill, target: n1}
