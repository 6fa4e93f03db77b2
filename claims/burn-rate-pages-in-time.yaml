version: 1
name: burn-rate-pages-in-time
claim:
  episodes: [S1b.E10, S1b.E08]
  topic: Partitions and failures
  question: Does a burn-rate alert ignore a blip, and fire when clients keep failing?
  depends_on: whether the server sees errors, or only its clients time out
  says: An alert on the burn rate of an error budget stays quiet in a short failure, and fires in a lasting one.
  form: when
  stance: not-in-episode
  source: {heading: part 2}
  context: >-
    S1b.E10 lists burn rates as a remedy for noisy alerts. S1b.E08 warns that the metrics of servers can differ from
    what their customers see. Neither says when such an alert fires.
  theory: >-
    The alert needs 14.4 % errors in both windows. If half of the requests fail, the long window reaches that within
    1.5 s, so a blip stays below it. If the database is only slow, clients give up while the service counts successes,
    and the alert sees nothing.
  expect: supported
  finding: >-
    In Prometheus, the burn-rate alert fired for {blip} % of the time after a blip of 200 ms, which set off a plain
    threshold. From 2.5 s into a lasting failure, it fired for {fires} % of the time.
  piloted: true
setup: >-
  Half of a service's requests need its database, which refuses connections for 200 ms, and later for 4 s. Clients wait
  for 300 ms, and the service waits for the database for 5 s. In the gray failure, the database's packets are 250 ms
  late instead. Prometheus scrapes the service's counters every 250 ms.

  The objective is 99 %. The alert fires at a burn rate of 14.4 over both 5 s and 1 s, which stand for the usual hour and
  five minutes. The plain threshold is 1 % of errors over 1 s.

  The published runs shared their machine with other tests.
plan:
  system: systems/prometheus
  time_limit: 9s
  load: {mode: open}
  faults:
    events:
      - {at: 3s, for: 200ms, fault: partition, target: n1, to: n2, reject: true}
      - {at: 5s, for: 4s, fault: partition, target: n1, to: n2, reject: true}
checks:
  - {id: blip, measure: own, name: burn, from: 3s, to: 5s, most: 0,
     label: the percentage of the time after the blip in which the alert fired}
  - {id: fires, measure: own, name: burn, from: 7500ms, least: 90,
     label: the percentage of the time in the lasting failure in which the alert fired}
controls:
  - {measure: own, name: threshold, from: 3s, to: 5s, least: 10, in: median,
     label: the percentage of the time after the blip in which the plain threshold fired}
  - {measure: own, name: down, most: 0, in: median, label: the percentage of the time in which the service seemed down}
rival:
  with: {faults.events.1: {at: 5s, for: 4s, fault: packets, shape: delay, delay: 250ms, target: n1, to: n2}}
  controls:
    - {id: failed, measure: unserved, f: read, from: 7500ms, to: 8500ms, least: 30%, in: median,
       label: the share of requests that failed in the gray failure}
  environments: [real]
  expect: refuted
  finding: >-
    In a gray failure, with a database that was only slow, {failed} of the requests timed out, and the alert fired for
    {fires} % of the time.
