version: 1
name: long-timeouts-stall
claim:
  episodes: [S2.E20]
  topic: Retries, breakers and timeouts
  question: With a long timeout, does one stuck node of five halt every client?
  depends_on: whether clients pick nodes at random
  says: With a long timeout, one stuck node out of five brings every client to a halt.
  form: when
  stance: not-in-episode
  source: {heading: part 1}
  context: >-
    The episode holds that default timeouts are far too long for distributed systems, and that each call needs its own
    limit.
  theory: >-
    A client meets the stuck node every fifth request. With a 10 s timeout, all ten clients are soon waiting there. With
    100 ms, they lose only that fifth, and 160 of 200 requests a second succeed.
  expect: supported
  finding: >-
    With a 10 s timeout, one stuck CRDT node of five brought ten clients that pick nodes at random down to {long}.
    With 100 ms they kept {short}.
  piloted: true
setup: >-
  Ten clients each send one request at a time to a random one of five independent nodes, 200 a second in all. One node
  is frozen: it accepts connections and never answers. Successful operations are counted from 2 s after that.
plan:
  protocol: crdt
  nodes: 5
  time_limit: 5s
  workload: {name: crdt-register}
  load: {concurrency: 10, rate: 200}
  client: {sticky: false, tokens: false, operation_timeout: 10s}
  faults:
    events:
      - {at: 1s, for: 4s, fault: pause, target: n1}
checks:
  - {id: long, measure: goodput, from: 3s, to: 4800ms, most: 10, label: the rate of successful operations with a 10 s timeout}
controls:
  - {id: short, measure: goodput, from: 3s, to: 4800ms, least: 120, with: {client.operation_timeout: 100ms},
     label: the rate of successful operations with a 100 ms timeout}
  - {measure: goodput, to: 900ms, least: 150, label: the rate of successful operations before the freeze}
rival:
  with: {client.sticky: true}
  expect: refuted
  finding: >-
    Clients that each keep to one node still reached {long} together.
