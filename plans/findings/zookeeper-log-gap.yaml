# A follower throws an exception while it catches up, and then logs the same writes again. If it is killed meanwhile, it loses writes.
# Source: ordeal search
# Version: zookeeper 3.8.0, from Debian 12
# Shows: non-linearizable
# Cure: none known
#
# A killed follower throws the exception of ZOOKEEPER-4394 while it catches up, and appends the same writes to its log again.
# A second kill then leaves a log that ends with old writes, and the follower never asks for the newer ones.
# This cause is inferred from the follower's warnings. The plan does not hit that moment in every run.
version: 1
name: zookeeper-log-gap
system: zookeeper
time_limit: 52s
workload: {name: register, keys: 3, operations_per_key: 100, concurrency_per_key: 1}
load: {concurrency: 3, rate: 900}
client: {operation_timeout: 1s}
faults:
  events:
    # The first kill leaves n1 about 1,000 writes behind. The slow disks keep a write in flight while it catches up, which
    # the exception needs. Its 13th write to the log is then one of the repeated ones. The plan tries five times.
    - {at: 2s, for: 3s, fault: kill, target: n1}
    - {at: 5s, for: 5s, fault: disk, shape: slow, delay: 20ms, target: [n2, n3]}
    - {at: 3s, when: file-call, call: write, file: "version-#/log.#", count: 13, node: n1, for: 100ms, fault: kill, target: that-node}
    - {at: 12s, for: 3s, fault: kill, target: n1}
    - {at: 15s, for: 5s, fault: disk, shape: slow, delay: 20ms, target: [n2, n3]}
    - {at: 13s, when: file-call, call: write, file: "version-#/log.#", count: 13, node: n1, for: 100ms, fault: kill, target: that-node}
    - {at: 22s, for: 3s, fault: kill, target: n1}
    - {at: 25s, for: 5s, fault: disk, shape: slow, delay: 20ms, target: [n2, n3]}
    - {at: 23s, when: file-call, call: write, file: "version-#/log.#", count: 13, node: n1, for: 100ms, fault: kill, target: that-node}
    - {at: 32s, for: 3s, fault: kill, target: n1}
    - {at: 35s, for: 5s, fault: disk, shape: slow, delay: 20ms, target: [n2, n3]}
    - {at: 33s, when: file-call, call: write, file: "version-#/log.#", count: 13, node: n1, for: 100ms, fault: kill, target: that-node}
    - {at: 42s, for: 3s, fault: kill, target: n1}
    - {at: 45s, for: 5s, fault: disk, shape: slow, delay: 20ms, target: [n2, n3]}
    - {at: 43s, when: file-call, call: write, file: "version-#/log.#", count: 13, node: n1, for: 100ms, fault: kill, target: that-node}
