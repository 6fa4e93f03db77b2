# A node goes on after its disk was full, and cannot read its log at the next start.
# Source: a written plan
# Version: Open vSwitch 3.1.0, from Debian 12
# Shows: crashed
# Cure: none known
version: 1
name: ovsdb-full-disk
system: {folder: ovsdb}
time_limit: 10s
workload: set
load: {concurrency: 6, rate: 40}
client: {operation_timeout: 1s}
faults:
  events:
    - {at: 1s, for: 3s, fault: disk, shape: full, target: n2}
    - {at: 7s, for: 200ms, fault: kill, target: n2}
expect: {operations: 10}
