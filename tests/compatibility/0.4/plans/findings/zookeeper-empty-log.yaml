# A server that is killed between creating a transaction log and writing its header never starts again.
# Source: ordeal search
# Version: zookeeper 3.8.0, from Debian 12
# Shows: crashed
# Cure: a release with the fix of ZOOKEEPER-2332
version: 1
name: zookeeper-empty-log
system: zookeeper
time_limit: 30s
stop_at_violation: true
workload: {name: set}
load: {concurrency: 6, rate: 100}
client: {operation_timeout: 1s}
faults:
  events:
    - {at: 2s, for: 100ms, fault: kill, target: n3}
    - {at: 2050ms, when: file-call, call: write, file: "version-#/log.#", follows: "create version-#/log.#", node: n3,
       for: 100ms, fault: kill, target: that-node}
