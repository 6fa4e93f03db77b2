version: 1
name: haproxy-keeps-sessions
claim:
  episodes: [S2.E25]
  topic: Load balancing
  question: When a server behind HAProxy dies, do the sessions on the surviving servers stay where they are?
  depends_on: whether the hashing is consistent
  says: Consistent hashing keeps sessions on their servers when another server fails.
  form: when
  stance: asserts
  source: {statement: part 1}
  context: The episode recommends consistent hashing for session affinity that tolerates faults.
  theory: >-
    On a ring, only the arcs of the dead server get new owners. A hash modulo the number of live servers moves about two
    thirds of the other sessions too.
  expect: supported
  finding: >-
    With hash-type consistent, {moved} % of the surviving servers' sessions moved when one of four servers was killed.
  piloted: true
setup: >-
  HAProxy hashes a header of 96 sessions to four servers, and checks their health every 200 ms. One server is killed.
  Each answer names its server, which is compared with the session's first one. Every run has the same 96 sessions, so
  the intervals leave out how the share varies with other names.

  The published runs shared their machine with other tests.
plan:
  system: {folder: systems/haproxy, balance: hdr(session), hash_type: consistent}
  time_limit: 3500ms
  load: {concurrency: 4, rate: 80}
  faults:
    events:
      - {at: 200ms, for: 3300ms, fault: kill, target: n2}
checks:
  - {id: moved, measure: own, name: moved, from: 2s, to: 3300ms, most: 1,
     label: the percentage of the surviving servers' sessions that moved}
  - {measure: served, from: 2s, to: 3300ms, least: 99%, label: the share of requests served after the failure}
controls:
  - {measure: own, name: moved-from-n2, from: 2s, to: 3300ms, least: 100,
     label: the percentage of the dead server's sessions that moved}
rival:
  with: {system.hash_type: map-based}
  environments: [real]
  expect: refuted
  finding: With hash-type map-based, which is HAProxy's default, {moved} % moved.
