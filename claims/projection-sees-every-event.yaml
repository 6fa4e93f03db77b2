version: 1
name: projection-sees-every-event
claim:
  episodes: [S1.E16]
  related: [S1b.E26]
  topic: Transactions
  question: Does a projection that follows an event table in PostgreSQL see every event?
  depends_on: whether it follows serial numbers or ended transactions
  says: A projection that reads the events after the last one that it has seen gets every event.
  form: always
  stance: not-in-episode
  source: {heading: part 2}
  context: The episode lists the design of event stores and the building of projections, and gives no rule for them.
  theory: >-
    A transaction takes its serial number at the INSERT, and becomes visible at the COMMIT. If a higher number commits
    first, the projection moves past the lower one and never returns to it.
  expect: refuted
  finding: >-
    With four clients and a position that is a serial number, the view lacked acknowledged events in {lost}. It
    had skipped {skipped} % of them.
  piloted: true
setup: >-
  Four clients append events, and wait up to 40 ms before each COMMIT. After every four events, the projection copies
  the new ones to a view. At the end it catches up once more, and a checker looks for each acknowledged event in the view.

  The published runs shared their machine with other tests.
plan:
  system: {folder: systems/postgresql-events, position: id, think_ms: 40}
  time_limit: 3s
checks:
  - {id: lost, measure: invalid, checker: invariant, most: 0, label: an event that the view lacks}
  - {id: skipped, measure: own, name: skipped, of: last, most: 0, label: the percentage of events skipped}
controls:
  - {measure: invalid, checker: invariant, most: 0, with: {load.concurrency: 1}, label: an event that the view lacks with one client}
rival:
  with: {system.position: transaction}
  environments: [real]
  expect: supported
  finding: When it read only the events of transactions below the oldest open one, the view lacked events in {lost}.
