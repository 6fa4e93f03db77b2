version: 1
name: retries-are-harmless
claim:
  episodes: [S2.E19]
  related: [S1b.E25]
  topic: Retries, breakers and timeouts
  question: Does a write that is sent again always take effect only once?
  says: A write that is sent again takes effect only once.
  form: always
  stance: not-in-episode
  source: {heading: part 3}
  context: >-
    The episode lists the design of idempotent operations and idempotency keys among its topics. It does not say what
    happens without them.
  theory: >-
    A request that timed out is not lost. It waits at the frozen leader, which later executes it and each of its
    retries. Without sessions the counter ends up too high. With sessions the store recognises the repeats and applies
    each addition once.
  expect: refuted
  finding: >-
    When Raft's leader was frozen for longer than the clients' timeout, a retried addition counted twice in {twice}
    without idempotency keys, and in {keys} with them.
  piloted: true
setup: >-
  Ten clients add to counters in a Raft cluster and read them. A client waits 200 ms for an answer and tries up to three
  times. The leader is frozen for 0.5 s. With sessions, each write carries a client id and a sequence number, which
  serve as an idempotency key. A checker tests whether every value read can be explained by the additions that the
  clients asked for.
plan:
  protocol: raft
  nodes: 3
  time_limit: 3s
  workload: {name: counter}
  load: {concurrency: 10, rate: 100}
  client: {attempts: 3, attempt_timeout: 200ms, operation_timeout: 2s, sessions: false}
  faults:
    events:
      - {at: 1s, for: 500ms, fault: pause, target: leader}
checks:
  - {id: twice, measure: invalid, most: 0, label: an addition counted twice}
controls:
  - {id: keys, measure: invalid, most: 0, in: all, with: {client.sessions: true}, label: an addition counted twice with sessions}
  - {measure: invalid, most: 0, with: {client.attempts: 1}, label: an addition counted twice without retries}
rival:
  with: {client.attempt_timeout: 1500ms, client.operation_timeout: 5s}
  expect: supported
  finding: >-
    With a timeout longer than the freeze, it counted twice in {twice}.
