version: 1
name: cliff-at-71
claim:
  episodes: [S1.E05]
  related: [S1b.E05]
  topic: Load and queues
  question: Is 71 % the load at which a server begins to collapse?
  says: A server is stable at 70 % load, and begins to collapse at 71 %.
  form: always
  stance: asserts
  source: {statement: the opening}
  context: >-
    The episode opens by placing the onset of collapse between 70 and 71 % processor load, and calls it a phase
    transition.
  theory: >-
    A queue without timeouts cannot collapse below 100 % load: from 70 to 71 % its mean latency grows by 0.30 / 0.29 =
    1.03. With timeouts and retries, one long queue by chance starts a storm that lasts. That chance grows smoothly with
    the load, and depends on the timeout.
  expect: refuted
  finding: >-
    The transition is real, but 71 % is not a constant. With a timeout of 100 ms and three attempts, one server that
    needs a random 5 ms on average collapsed within a minute in {stable.outside} at 70 % load and in {falls.within} at 71 %.
  piloted: true
  changed: the experiment.
setup: >-
  One server handles one request at a time, in 5 ms on average, so it can answer 200 a second. It gets 140 or 142 a
  second at random times, and no fault. A client waits 100 ms for an answer and tries up to three times. The server has
  collapsed if it serves at most 20 % after 55 s.
plan:
  protocol: service
  nodes: 1
  time_limit: 60s
  node: {workers: 1, service-time: 5ms, service-law: exponential}
  workload: {name: register, keys: 8, concurrency_per_key: 64, mix: {read: 1}}
  load: {mode: open, concurrency: 20, rate: 140}
  client: {attempts: 3, attempt_timeout: 100ms, operation_timeout: 1s}
  expect: {operations: 0, recovery: 120s}    # a collapse is a result, not a vacuous run
runs: {sim: 30, real: 6}
factors:
  load:
    70 % load: {}
    71 % load: {load.rate: 142}
checks:
  - {id: stable, measure: served, from: 55s, to: 58s, least: 20%, where: {load: 70 % load}, label: the share of requests served after 55 s}
  - {id: falls, measure: served, from: 55s, to: 58s, most: 20%, where: {load: 71 % load}, label: the share of requests served after 55 s}
controls:
  - {measure: served, to: 1s, least: 90%, label: the share of requests served in the first second}
rival:
  factors:
    load:
      60 % load: {load.rate: 120}
      65 % load: {load.rate: 130}
      70 % load: {}
      75 % load: {load.rate: 150}
      80 % load: {load.rate: 160}
  checks:
    - {id: short, measure: served, from: 55s, to: 58s, least: 20%, label: the share served after 55 s with a timeout of 100 ms}
    - {id: long, measure: served, from: 55s, to: 58s, least: 20%, with: {client.attempt_timeout: 300ms},
       label: the share served after 55 s with a timeout of 300 ms}
  runs: 20
  expect: refuted
  finding: >-
    The risk rises over the range around 70 %: it collapsed in {short.outside:60 % load} at 60 % load, in
    {short.outside:70 % load} at 70 %, and in {short.outside:80 % load} at 80 %. With a timeout of 300 ms, it collapsed in
    {long.outside:70 % load} at 70 %, and in {long.outside:80 % load} at 80 %.
