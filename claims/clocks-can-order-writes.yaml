version: 1
name: clocks-can-order-writes
claim:
  episodes: [S1.E03]
  topic: Clocks and locks
  question: Can wall clocks always tell which write came last?
  says: Wall-clock timestamps are good enough to decide which write came last.
  form: always
  stance: not-in-episode
  source: {heading: part 3}
  context: >-
    The episode says that clocks cannot be synchronized exactly, and lists logical and hybrid clocks as alternatives.
    It does not discuss the order of writes.
  theory: >-
    A write from a node whose clock is ahead outranks later writes from the other nodes. A hybrid logical clock moves
    past every timestamp that it has seen, so a write never loses to one that it had seen. It cannot order writes that
    have not seen each other, so an earlier write may still win.
  expect: refuted
  finding: >-
    On CRDT nodes whose wall clocks jump by 30 s, a value beat the write that replaced it in {lost}, and with hybrid
    clocks in {hybrid}. Across a partition, even hybrid clocks let the earlier write win in {apart}.
  piloted: true
  changed: the experiment.
setup: >-
  Five nodes keep last-writer-wins registers, stamped with the wall clock. Twice, the clocks of a minority jump 30 s
  ahead. In the simulator, all clocks also start up to 10 s apart. A checker looks for a write that lost to one that it
  had seen.

  Two controls use a hybrid logical clock. In the second, a node is cut off and its clock jumps ahead. It takes a write
  one second before another node does.
plan: plants/C7
checks:
  - {id: lost, measure: invalid, checker: causal-convergence, most: 0, label: a write that lost to one that it had seen}
controls:
  - {id: hybrid, measure: invalid, checker: causal-convergence, most: 0, in: all, with: {plants: ~},
     label: "a write that lost to one that it had seen, with hybrid clocks"}
  - id: apart
    measure: invalid
    checker: linearizable
    least: 1
    in: some
    label: "an earlier write that won across a partition, with hybrid clocks"
    with:
      plants: ~
      client: ~
      nodes: 3
      time_limit: 6s
      load: {concurrency: 3}
      expect: {operations: 3}
      workload:
        name: script
        operations:
          - {at: 1500ms, client: 0, f: write, key: x, value: early}
          - {at: 2500ms, client: 1, f: write, key: x, value: late}
          - {at: 5500ms, client: 2, f: read, key: x}
      faults.events:
        - {at: 500ms, for: 3s, fault: partition, shape: isolate-one, target: n1}
        - {at: 1s, for: 2s, fault: clock, shape: jump-forward, by: 30s, target: n1}
  # Leaving out the jumps is not enough, because simulated clocks never agree.
  - {measure: invalid, checker: causal-convergence, most: 0, with: {nodes: 1, faults: ~, expect: ~},
     label: a write that lost to an earlier one while there was only one clock}
rival:
  with: {faults: ~, expect: ~, time_limit: 3s, sim.clock_offset: 0ms}
  expect: supported
  finding: >-
    With clocks that start together and never jump, a value beat the write that replaced it in {lost}.
