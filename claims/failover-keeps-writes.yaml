version: 1
name: failover-keeps-writes
claim:
  episodes: [S1b.E15]
  related: [S1b.E30]
  topic: Partitions and failures
  question: Does automatic failover always keep acknowledged writes?
  says: A store with automatic failover keeps the writes that it has acknowledged.
  form: always
  stance: not-in-episode
  source: {heading: part 2}
  context: >-
    The episode doubts claims of partition tolerance in general, and lists the prevention of split brain among its
    topics. It does not discuss acknowledged writes.
  theory: >-
    etcd acknowledges a write once a majority has it. A Redis primary acknowledges alone, so it goes on accepting writes
    while it is cut off, and drops them when it learns of its successor.
  expect: refuted
  finding: >-
    When its primary was cut off and replaced, Redis with Sentinel lost acknowledged writes in {lost}, and etcd in
    {etcd}.
  piloted: true
  changed: the experiment.
setup: >-
  Three nodes of Redis with Sentinel add elements to sets. The primary is cut off from its peers for 8 s, while clients
  can still reach it. A checker looks for an acknowledged element that is gone. The control does the same to etcd's
  registers. Both databases must be installed.
plan:
  system: redis
  nodes: 3
  time_limit: 14s
  workload: {name: set}
  load: {concurrency: 6, rate: 100}
  client: {operation_timeout: 1s}
  faults:
    events:
      - {at: 2s, for: 8s, fault: partition, shape: isolate-one, target: leader}
  expect: {recovery: 30s}
checks:
  - {id: lost, measure: invalid, checker: set-full-linearizable, most: 0, label: a lost write on Redis}
controls:
  - {measure: elections, from: 2s, least: 1, in: all, label: the number of failovers of Redis}
  - {id: etcd, measure: invalid, checker: linearizable, most: 0, in: all, with: {system: etcd, workload.name: register},
     label: a lost write on etcd}
  - {measure: elections, from: 2s, least: 1, in: all, with: {system: etcd, workload.name: register}, label: the number of failovers of etcd}
  - {measure: invalid, checker: set-full-linearizable, most: 0, with: {faults: ~}, label: a lost write on Redis without a partition}
rival:
  with: {system.wait: 1}
  environments: [real]
  expect: refuted
  finding: >-
    When Redis's clients wait for one replica with WAIT, writes that had been read or acknowledged were still lost in
    {lost}.
