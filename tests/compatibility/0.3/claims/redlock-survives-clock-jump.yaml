version: 1
name: redlock-survives-clock-jump
claim:
  episodes: [S1.E12]
  says: Redlock keeps a lock exclusive even if one server's clock jumps.
  context: >-
    The episode presents the dispute between Martin Kleppmann and Salvatore Sanfilippo, in which Redlock's reliance on clocks
    is a main point. It finds merit on both sides.
  theory: >-
    The first holder has a bare majority, so one server that expires its lock early frees a majority for a second client.
    A monotonic clock does not jump, so expiry by it is not affected.
  expect: depends
setup: >-
  A client gets a 10 s lock from three of five servers. While it still holds the lock, the wall clock of one of the three
  jumps 30 s ahead. The servers expire locks either by the wall clock, as Redis does, or by the monotonic clock.
plan: locks/clock-jump
factors:
  expiry:
    expiry by the wall clock: {node.expiry-clock: wall}
    expiry by the monotonic clock: {node.expiry-clock: monotonic}
checks:
  - {measure: invalid, checker: lock-overlap, most: 0, in: all, label: a second holder of the lock}
controls:
  - {measure: invalid, checker: lock-overlap, most: 0, with: {faults.events.2: ~}, label: a second holder while no clock jumped}
