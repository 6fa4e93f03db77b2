version: 1
name: redlock-survives-clock-jump
claim:
  episodes: [S1.E12]
  topic: Clocks and locks
  question: Does Redlock always keep a lock exclusive when one server's clock jumps?
  says: Redlock keeps a lock exclusive even if one server's clock jumps.
  form: always
  stance: not-in-episode
  source: {heading: part 1}
  context: >-
    The episode lists clock skew among the dangers of distributed locks, and names the dispute about Redlock. It says
    that both sides are right.
  theory: >-
    The first holder has a bare majority, so one server that expires its lock early frees a majority for a second
    client. A monotonic clock does not jump, so expiry by it is not affected.
  expect: refuted
  finding: >-
    When the clock of one of the three servers of five that held a lock jumped 30 s ahead, Redlock had two holders in
    {wall} with expiry by the wall clock, and in {monotonic} by the monotonic clock.
  piloted: true
setup: >-
  A client gets a 10 s lock from three of five servers. While it still holds the lock, the wall clock of one of the
  three jumps 30 s ahead. The servers expire locks either by the wall clock, as Redis does, or by the monotonic clock.
plan: locks/clock-jump
checks:
  - {id: wall, measure: invalid, checker: lock-overlap, most: 0, label: a second holder of the lock}
controls:
  - {id: monotonic, measure: invalid, checker: lock-overlap, most: 0, in: all, with: {node.expiry-clock: monotonic},
     label: a second holder with expiry by the monotonic clock}
  - {measure: invalid, checker: lock-overlap, most: 0, with: {faults.events.2: ~}, label: a second holder while no clock jumped}
rival:
  with: {faults.events.0: ~}
  expect: supported
  finding: >-
    When all five servers held the lock, it had two holders in {wall}.
