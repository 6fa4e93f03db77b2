version: 1
name: jitter-breaks-waves
claim:
  episodes: [S2.E19]
  topic: Retries, breakers and timeouts
  question: Does the episode's back-off listing spread retries as well as full jitter?
  says: The episode's back-off listing spreads retries as well as full jitter does.
  form: when
  stance: not-in-episode
  source: {heading: the listing of part 2}
  context: >-
    The episode recommends exponential back-off with jitter and labels its listing as full jitter. The listing waits
    half of the delay plus a random part of the other half, which is known as equal jitter. Full jitter picks from the
    whole range. The episode does not compare the two.
  theory: >-
    The server answers 9 requests within one timeout. Without jitter the failed clients return together, so 50 clients
    need six waves and 3.3 attempts on average. A model of this queue gives 2.4 attempts with equal jitter and 2.3 with
    full jitter. So the label is wrong, but it costs little.
  expect: supported
  finding: >-
    For 50 clients that fail together at one server, the listing's jitter took {listing} the attempts of full jitter.
    No jitter took {none}.
  piloted: true
setup: >-
  Fifty clients send a request at the same moment. The server needs 10 ms for each, and clients wait only 100 ms, so
  most of them fail together. They retry after a delay that starts at 200 ms and doubles. Jitter makes this delay
  random, so that the clients do not all return at once. We count attempts per request and compare with full jitter. A
  difference of up to 10 % counts as equally good.
plan:
  protocol: service
  nodes: 1
  time_limit: 7s
  node: {workers: 1, service-time: 10ms, service-law: fixed, drop-expired: true}
  load: {concurrency: 50, rate: 0}
  client:
    attempts: 20
    attempt_timeout: 100ms
    operation_timeout: 20s
    backoff: {first: 200ms, most: 2s, jitter: equal}
  expect: {operations: 50}
  workload:
    name: script
    operations: [
      {at: 500ms, client: 0, f: read, key: x}, {at: 500ms, client: 1, f: read, key: x},
      {at: 500ms, client: 2, f: read, key: x}, {at: 500ms, client: 3, f: read, key: x},
      {at: 500ms, client: 4, f: read, key: x}, {at: 500ms, client: 5, f: read, key: x},
      {at: 500ms, client: 6, f: read, key: x}, {at: 500ms, client: 7, f: read, key: x},
      {at: 500ms, client: 8, f: read, key: x}, {at: 500ms, client: 9, f: read, key: x},
      {at: 500ms, client: 10, f: read, key: x}, {at: 500ms, client: 11, f: read, key: x},
      {at: 500ms, client: 12, f: read, key: x}, {at: 500ms, client: 13, f: read, key: x},
      {at: 500ms, client: 14, f: read, key: x}, {at: 500ms, client: 15, f: read, key: x},
      {at: 500ms, client: 16, f: read, key: x}, {at: 500ms, client: 17, f: read, key: x},
      {at: 500ms, client: 18, f: read, key: x}, {at: 500ms, client: 19, f: read, key: x},
      {at: 500ms, client: 20, f: read, key: x}, {at: 500ms, client: 21, f: read, key: x},
      {at: 500ms, client: 22, f: read, key: x}, {at: 500ms, client: 23, f: read, key: x},
      {at: 500ms, client: 24, f: read, key: x}, {at: 500ms, client: 25, f: read, key: x},
      {at: 500ms, client: 26, f: read, key: x}, {at: 500ms, client: 27, f: read, key: x},
      {at: 500ms, client: 28, f: read, key: x}, {at: 500ms, client: 29, f: read, key: x},
      {at: 500ms, client: 30, f: read, key: x}, {at: 500ms, client: 31, f: read, key: x},
      {at: 500ms, client: 32, f: read, key: x}, {at: 500ms, client: 33, f: read, key: x},
      {at: 500ms, client: 34, f: read, key: x}, {at: 500ms, client: 35, f: read, key: x},
      {at: 500ms, client: 36, f: read, key: x}, {at: 500ms, client: 37, f: read, key: x},
      {at: 500ms, client: 38, f: read, key: x}, {at: 500ms, client: 39, f: read, key: x},
      {at: 500ms, client: 40, f: read, key: x}, {at: 500ms, client: 41, f: read, key: x},
      {at: 500ms, client: 42, f: read, key: x}, {at: 500ms, client: 43, f: read, key: x},
      {at: 500ms, client: 44, f: read, key: x}, {at: 500ms, client: 45, f: read, key: x},
      {at: 500ms, client: 46, f: read, key: x}, {at: 500ms, client: 47, f: read, key: x},
      {at: 500ms, client: 48, f: read, key: x}, {at: 500ms, client: 49, f: read, key: x}]
runs: {sim: 100, real: 12}
checks:
  - {id: listing, measure: attempts, against: {client.backoff.jitter: full}, least: 0.9, most: 1.1,
     label: the number of attempts per request relative to full jitter}
controls:
  - {id: none, measure: attempts, with: {client.backoff.jitter: none}, against: {client.backoff.jitter: full}, least: 1.2,
     label: the number of attempts per request without jitter relative to full jitter}
  - {measure: attempts, with: {node.workers: 50}, most: 1,
     label: the number of attempts per request when the server has room for all}
rival:
  with: {client.backoff.first: 1s, client.backoff.most: 60s, time_limit: 20s}
  expect: supported
  finding: >-
    With the listing's first delay of 1 s in place of 200 ms, it took {listing}.
