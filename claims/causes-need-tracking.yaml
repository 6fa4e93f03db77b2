version: 1
name: causes-need-tracking
claim:
  episodes: [S1.E14]
  topic: Consistency
  question: Can a replicated store show an effect before its cause?
  says: In a replicated store, an effect can become visible before its cause.
  form: can
  stance: not-in-episode
  source: {heading: part 2}
  context: >-
    The episode lists the preservation of causal order and version vectors among its topics. It does not say what
    happens without them.
  theory: >-
    A write can reach a node over a fast link before the write that it depends on arrives over a slow one. A node that
    checks dependencies holds the second write back until it has the first.
  expect: supported
  finding: >-
    CRDT nodes that ignore dependencies showed an effect before its cause in {seen}, with two links 500 ms slow. Nodes
    that track them did in {tracked}.
  piloted: true
setup: >-
  Five CRDT nodes. The links from n1 to two of its peers are 500 ms slow. Each update names the updates that it depends
  on, and nodes either ignore that or wait for them. A checker looks for a client that saw a write without an earlier
  one that led to it.
plan: plants/C14
checks:
  - {id: seen, measure: invalid, least: 1, label: an effect seen before its cause}
controls:
  - {id: tracked, measure: invalid, most: 0, in: all, with: {plants: ~}, label: an effect seen before its cause while nodes track dependencies}
rival:
  with: {faults: ~, expect: ~, time_limit: 3s}
  expect: refuted
  finding: >-
    On a healthy network, nodes that ignore dependencies did so in {seen}.
