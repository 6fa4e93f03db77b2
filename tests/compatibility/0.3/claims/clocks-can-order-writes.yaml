version: 1
name: clocks-can-order-writes
claim:
  episodes: [S1.E03]
  says: Timestamps are good enough to decide which write came last.
  context: >-
    The episode holds that clocks cannot be synchronized exactly, and offers logical and hybrid clocks as the way out.
    The claim is the belief that it warns against.
  theory: >-
    A write from a node whose clock is ahead outranks later writes from the other nodes, which are acknowledged and then
    lost. A hybrid logical clock moves past every timestamp that it has seen, so a later write always wins.
  expect: depends
setup: >-
  Five nodes keep last-writer-wins registers. Twice, the clocks of a minority jump 30 s ahead. In the simulator, all
  clocks also start up to 10 s apart. Writes are stamped either with the wall clock or with a hybrid logical clock.
  A checker looks for a write that lost to one that came before it.
plan: plants/C7
factors:
  clock:
    wall clock: {}
    hybrid logical clock: {plants: ~}
checks:
  - {measure: invalid, checker: causal-convergence, most: 0, in: all, label: a write that lost to an earlier one}
controls:
  # Leaving out the jumps is not enough, because simulated clocks never agree.
  - {measure: invalid, checker: causal-convergence, most: 0, with: {nodes: 1, faults: ~, expect: ~},
     label: a write that lost to an earlier one while there was only one clock}
