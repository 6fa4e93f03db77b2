# The leader is cut off in one direction. A transaction that its client sent once is applied twice.
# Source: a written plan
# Version: Open vSwitch 3.1.0, from Debian 12
# Shows: duplicated
# Cure: none known
version: 1
name: ovsdb-applied-twice
system: {folder: ovsdb}
time_limit: 16s
workload: set
load: {concurrency: 6, rate: 40}
client: {operation_timeout: 8s}
faults:
  events:
    - {at: 1s, every: 5s, for: 2500ms, fault: partition, shape: inbound, target: leader}
expect: {operations: 10}
