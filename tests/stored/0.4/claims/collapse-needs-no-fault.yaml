version: 1
name: collapse-needs-no-fault
claim:
  episodes: [S1.E05]
  related: [S1b.E05]
  topic: Load and queues
  says: A server can collapse below its capacity, without any fault.
  form: can
  stance: asserts
  context: >-
    The episode holds that a system under load passes through a phase transition, from stable to collapsed, well before
    it is fully used.
  theory: >-
    A collapse needs two things. The load times the attempts must exceed the capacity, and one queue must grow longer
    than the timeout by chance. At 80 % load that happens within seconds. At 30 %, three attempts fit the capacity, so
    no collapse lasts.
  expect: supported
  finding: >-
    With timeouts and retries, a server at 80 % load collapsed without any fault in {falls.within}. At 30 % load it
    served {calm}.
  piloted: true
setup: >-
  One server handles one request at a time, in 5 ms on average, so it can answer 200 a second. It gets 160 a second at
  random times. A client waits 100 ms for an answer and tries up to three times. The server has collapsed if it serves
  at most 20 % after 55 s.
plan:
  protocol: service
  nodes: 1
  time_limit: 60s
  node: {workers: 1, service-time: 5ms, service-law: exponential}
  workload: {name: register, keys: 8, concurrency_per_key: 64, mix: {read: 1}}
  load: {mode: open, concurrency: 20, rate: 160}
  client: {attempts: 3, attempt_timeout: 100ms, operation_timeout: 1s}
  expect: {operations: 0, recovery: 120s}    # a collapse is a result, not a vacuous run
runs: {sim: 30, real: 6}
checks:
  - {id: falls, measure: served, from: 55s, to: 58s, most: 20%, label: the share of requests served after 55 s at 80 % load}
controls:
  - {id: calm, measure: served, from: 55s, to: 58s, least: 90%, with: {load.rate: 60}, label: the share of requests served after 55 s at 30 % load}
