# Every episode of the series, in the order of the index. A claim names its episodes by these ids.
# `untested` says what no experiment can test, and why.
about: >-
  The series exists in two versions that give the same numbers to different episodes. S1 and S2 are the first version, and S1b is
  the second. Statements about money and about the history of companies are not tested.
episodes:
  S1.E01: {topic: Correlated failures}
  S1.E02: {topic: Distance and edge computing}
  S1.E03: {topic: Clock synchronization}
  S1.E04: {topic: Quantum computing, untested: Only the part about partitions is tested. The rest needs quantum hardware.}
  S1.E05: {topic: Collapse under load}
  S1.E06: {topic: Metcalfe's and Conway's laws, untested: Only the growth of traffic is tested. The rest is about markets and teams.}
  S1.E07: {topic: Limits from information theory}
  S1.E08: {topic: Load balancing as a game}
  S1.E09: {topic: FLP and CAP}
  S1.E10: {topic: Raft and Paxos}
  S1.E11: {topic: Byzantine faults, untested: "Ordeal has no Byzantine consensus protocol, so its cost is not measured."}
  S1.E12: {topic: Distributed locks}
  S1.E13: {topic: Consistency models}
  S1.E14: {topic: Vector clocks and causality}
  S1.E15: {topic: CRDTs}
  S1.E16: {topic: Event sourcing}
  S2.E17: {topic: Circuit breakers}
  S2.E18: {topic: Bulkheads}
  S2.E19: {topic: Retries}
  S2.E20: {topic: Timeouts}
  S2.E21 to S2.E24: {topic: More resilience patterns, untested: &heading "Only a heading exists, with no statement to test."}
  S2.E25: {topic: Load balancing}
  S2.E26: {topic: Sharding}
  S2.E27: {topic: Caching}
  S2.E28 to S2.E32: {topic: More scaling patterns, untested: *heading}
  S1b.E01 to S1b.E04: {topic: Opening episodes, untested: The outline of the second version has no text for these.}
  S1b.E05: {topic: Collapse under load}
  S1b.E06: {topic: Cascades and retry storms}
  S1b.E07: {topic: Percolation in service meshes, untested: Nine nodes are too few to show a percolation threshold.}
  S1b.E08: {topic: Gray failures}
  S1b.E09: {topic: Cognitive load, untested: &people "It is about people and organizations, which a cluster cannot stand in for."}
  S1b.E10: {topic: On-call work and alerts, untested: *people}
  S1b.E11: {topic: Conway's law, untested: *people}
  S1b.E12: {topic: The decay of documentation, untested: *people}
  S1b.E13: {topic: CAP as a range of choices}
  S1b.E14: {topic: FLP}
  S1b.E15: {topic: Kinds of partitions}
  S1b.E16: {topic: The cost of consistency}
  S1b.E17: {topic: Emergent behaviour}
  S1b.E18: {topic: Feedback loops}
  S1b.E19: {topic: Local decisions}
  S1b.E20: {topic: Failures of machine learning systems, untested: "It needs models and training data, which Ordeal does not run."}
  S1b.E21: {topic: Circuit breakers}
  S1b.E22: {topic: Bulkheads}
  S1b.E23: {topic: Timeouts}
  S1b.E24: {topic: Retries}
  S1b.E25: {topic: Delivery guarantees}
  S1b.E26: {topic: Event sourcing}
  S1b.E27: {topic: Sagas}
  S1b.E28: {topic: API design, untested: "It is about how interfaces change over years, which no run can show."}
  S1b.E29: {topic: Sharding}
  S1b.E30: {topic: Replication topologies}
  S1b.E31: {topic: Cache coherence}
  S1b.E32: {topic: Transaction patterns}
  S1b.E33: {topic: Queueing theory}
  S1b.E34: {topic: Little's law}
  S1b.E35: {topic: The Universal Scalability Law}
  S1b.E36: {topic: Amdahl's and Gustafson's laws}
  S2b to S5b: {topic: "Patterns, company architectures, outages and current challenges", untested: *heading}
