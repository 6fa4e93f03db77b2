# Every episode of the series, in the order of the index. A claim names its episodes by these ids.
# `untested` says which of its parts no claim tests.
about: >-
  The series is a course of episodes on distributed systems, from clocks and consensus to retries and caches. Ordeal tests its statements
  by experiment. Its first version has the episodes S1 and S2. Its second version, S1b, gives the same numbers to different episodes.
  Statements about money and about the history of companies are not tested.
episodes:
  S1.E01: {topic: Correlated failures, untested: "Cells, canary releases."}
  S1.E02: {topic: Distance and edge computing, untested: "CDNs and edge placement."}
  S1.E03: {topic: Clock synchronization, untested: "GPS and atomic clocks."}
  S1.E04: {topic: Quantum computing, untested: "Everything that needs quantum hardware."}
  S1.E05: {topic: Collapse under load, untested: "The scalability law."}
  S1.E06: {topic: Metcalfe's and Conway's laws, untested: "Markets and teams."}
  S1.E07: {topic: Limits from information theory, untested: "Compression, batching, error correction."}
  S1.E08: {topic: Load balancing as a game, untested: "Selfish routing, pricing."}
  S1.E09: {topic: FLP and CAP}
  S1.E10: {topic: Raft and Paxos}
  S1.E11: {topic: Byzantine faults, untested: "PBFT, HotStuff, trusted hardware."}
  S1.E12: {topic: Distributed locks, untested: "ZooKeeper's and etcd's locks."}
  S1.E13: {topic: Consistency models}
  S1.E14: {topic: Vector clocks and causality, untested: "Lamport against vector clocks."}
  S1.E15: {topic: CRDTs, untested: "Text and graph CRDTs."}
  S1.E16: {topic: Event sourcing}
  S2.E17: {topic: Circuit breakers, untested: "Breakers for each tenant, flapping."}
  S2.E18: {topic: Bulkheads}
  S2.E19: {topic: Retries}
  S2.E20: {topic: Timeouts, untested: "Adaptive timeouts, budgets along a chain."}
  S2.E21 to S2.E24: {topic: More resilience patterns, untested: "The outline has no text for these."}
  S2.E25: {topic: Load balancing, untested: "Request costs, weights, active health checks, hash rings, anycast."}
  S2.E26: {topic: Sharding, untested: "Range shards, resharding."}
  S2.E27: {topic: Caching, untested: "Write-behind, refresh-ahead, tags, cache levels."}
  S2.E28 to S2.E32: {topic: More scaling patterns, untested: "The outline has no text for these."}
  S1b.E01 to S1b.E04: {topic: Opening episodes, untested: "The outline has no text for these."}
  S1b.E05: {topic: Collapse under load}
  S1b.E06: {topic: Cascades and retry storms, untested: "Retries before the timeout."}
  S1b.E07: {topic: Percolation in service meshes, untested: "The percolation threshold."}
  S1b.E08: {topic: Gray failures}
  S1b.E09: {topic: Cognitive load, untested: "People."}
  S1b.E10: {topic: On-call work and alerts, untested: "People, burn-rate alerts."}
  S1b.E11: {topic: Conway's law, untested: "Organizations."}
  S1b.E12: {topic: The decay of documentation, untested: "Organizations."}
  S1b.E13: {topic: CAP as a range of choices}
  S1b.E14: {topic: FLP}
  S1b.E15: {topic: Kinds of partitions}
  S1b.E16: {topic: The cost of consistency}
  S1b.E17: {topic: Emergent behaviour}
  S1b.E18: {topic: Feedback loops, untested: "PID control."}
  S1b.E19: {topic: Local decisions, untested: "Limits that nodes share."}
  S1b.E20: {topic: Failures of machine learning systems, untested: "Models and training data."}
  S1b.E21: {topic: Circuit breakers}
  S1b.E22: {topic: Bulkheads}
  S1b.E23: {topic: Timeouts}
  S1b.E24: {topic: Retries}
  S1b.E25: {topic: Delivery guarantees, untested: "Message brokers."}
  S1b.E26: {topic: Event sourcing}
  S1b.E27: {topic: Sagas, untested: "Choreography."}
  S1b.E28: {topic: API design, untested: "How interfaces change over years."}
  S1b.E29: {topic: Sharding, untested: "Range shards, resharding."}
  S1b.E30: {topic: Replication topologies, untested: "Chain replication."}
  S1b.E31: {topic: Cache coherence, untested: "Write-behind, refresh-ahead."}
  S1b.E32: {topic: Transaction patterns, untested: "TCC."}
  S1b.E33: {topic: Queueing theory}
  S1b.E34: {topic: Little's law}
  S1b.E35: {topic: The Universal Scalability Law, untested: "The law itself."}
  S1b.E36: {topic: Amdahl's and Gustafson's laws, untested: "Gustafson's law."}
  S2b to S5b: {topic: "Patterns, company architectures, outages and current challenges", untested: "The outline has only headings."}
