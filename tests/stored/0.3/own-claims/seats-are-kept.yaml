version: 1
name: seats-are-kept
claim:
  episodes: [S1.E01]
  says: The store keeps every confirmed booking.
  context: Nothing fails in this experiment.
  theory: Each flight lives on one node, which logs its bookings.
  expect: supported
plan:
  system: flights
  time_limit: 1s
  workload: {name: seats}
  load: {concurrency: 1, rate: 10}
  expect: {operations: 1}
checks:
  - {measure: invalid, most: 0, in: all, label: a lost booking}
