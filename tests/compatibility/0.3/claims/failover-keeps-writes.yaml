version: 1
name: failover-keeps-writes
claim:
  episodes: [S1b.E15, S1b.E30]
  says: A store with automatic failover keeps the writes that it has acknowledged.
  context: >-
    S1b.E15 holds that claims of partition tolerance have to be tested, and names split brain as the danger. S1b.E30 is an
    outline on replication topologies.
  theory: >-
    etcd acknowledges a write once a majority has it. A Redis primary acknowledges alone, so it goes on accepting writes while it
    is cut off, and drops them when it learns of its successor.
  expect: depends
setup: >-
  Three nodes of etcd, or of Redis with Sentinel, serve reads and writes. The primary is cut off from its peers for 7 s, while
  clients can still reach it. A checker looks for a read that misses an acknowledged write. Both databases must be installed.
plan:
  nodes: 3
  time_limit: 12s
  workload: {name: register, mix: {read: 1, write: 1}}
  load: {concurrency: 6, rate: 100}
  client: {operation_timeout: 1s}
  faults:
    events:
      - {at: 2s, for: 7s, fault: partition, shape: isolate-one, target: leader}
  expect: {recovery: 30s}
factors:
  store:
    Redis with Sentinel: {system: redis}
    etcd: {system: etcd}
checks:
  - {measure: invalid, checker: linearizable, most: 0, in: all, label: a read that missed an acknowledged write}
controls:
  - {measure: invalid, checker: linearizable, most: 0, with: {faults: ~}, label: a missed write on Redis without a partition}
