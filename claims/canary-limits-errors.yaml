version: 1
name: canary-limits-errors
claim:
  episodes: [S1.E01]
  topic: Partitions and failures
  question: Does a canary limit a bad release to a tenth of the requests?
  depends_on: whether the balancer watches the answers
  says: If a bad release goes to one of four servers first, at most a tenth of the requests fail.
  form: when
  stance: not-in-episode
  source: {heading: part 4}
  context: The episode lists canary releases among the ways to deal with correlated failures, and gives no figures.
  theory: >-
    The canary gets a quarter of the requests. A balancer that watches the answers takes it out after three errors, and
    tries it again a second later. A release to all servers leaves the balancer no good one.
  expect: supported
  finding: >-
    With a bad release on one of four servers and HAProxy's observe layer7, {failed} of the requests failed. With the
    release on all four at once, {all} did.
  piloted: true
setup: >-
  HAProxy spreads 100 requests a second over four servers. The bad release passes its health checks, and answers every
  request with an error. Nobody rolls it back. The servers share no data that it could damage.

  The published runs shared their machine with other tests.
plan:
  system: {folder: systems/haproxy, observe: layer7}
  time_limit: 3500ms
  load: {mode: open, concurrency: 4, rate: 100}
  faults:
    events:
      - {at: 300ms, for: 3200ms, fault: bad-release, target: n2}
  expect: {operations: 0}
checks:
  - {id: failed, measure: unserved, from: 1s, to: 3300ms, most: 10%, label: the share of requests that failed}
controls:
  - {id: all, measure: unserved, from: 1s, to: 3300ms, least: 90%, with: {faults.events.0.target: "n2,n3,n4,n5"},
     label: the share of requests that failed after a release to all servers}
rival:
  with: {system.observe: "no"}
  environments: [real]
  expect: refuted
  finding: With health checks alone, the canary failed {failed} of all requests.
