# One sync fails on each node, which only logs that. After a power loss, each log ends at the hole that the failure left.
# Source: a written plan
# Version: Open vSwitch 3.1.0, from Debian 12
# Shows: lost
# Cure: none known
version: 1
name: ovsdb-failed-sync
system: {folder: ovsdb}
time_limit: 6s
workload: set
load: {concurrency: 6, rate: 40}
client: {operation_timeout: 1s}
faults:
  events:
    - {at: 1s, for: 500ms, fault: disk, shape: sync-error, calls: 1, target: n3}
    - {at: 2s, for: 500ms, fault: disk, shape: sync-error, calls: 1, target: n2}
    - {at: 3s, for: 500ms, fault: disk, shape: sync-error, calls: 1, target: n1}
    - {at: 5s, for: 200ms, fault: power, target: all}
expect: {operations: 10}
