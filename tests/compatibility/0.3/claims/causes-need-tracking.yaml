version: 1
name: causes-need-tracking
claim:
  episodes: [S1.E14]
  says: In a replicated store, an effect can become visible before its cause.
  context: The episode holds that timestamps alone do not capture causality, and that version vectors are needed to preserve it.
  theory: >-
    A write can reach a node over a fast link before the write that it depends on arrives over a slow one. A node that checks
    dependencies holds the second write back until it has the first.
  expect: depends
setup: >-
  Five CRDT nodes. The links from n1 to two of its peers are 500 ms slow. Each update names the updates that it depends on, and
  nodes either ignore that or wait for them. A checker looks for a client that saw a write without an earlier one that led to it.
plan: plants/C14
factors:
  dependencies:
    dependencies ignored: {}
    dependencies tracked: {plants: ~}
checks:
  - {measure: invalid, least: 1, in: some, label: an effect seen before its cause}
controls:
  - {measure: invalid, most: 0, with: {protocol: raft, plants: ~, node: ~}, label: an effect seen before its cause on Raft}
