version: 1
name: retries-are-harmless
claim:
  episodes: [S2.E19, S1b.E25]
  says: A write that is sent again takes effect only once.
  context: >-
    S2.E19 says that retried operations must be idempotent, and covers idempotency keys. S1b.E25 is only an outline,
    which counts exactly-once delivery among the myths. The claim is the belief that both warn against.
  theory: >-
    A request that timed out is not lost. It waits at the frozen leader, which later executes it and each of its
    retries. Without sessions the counter ends up too high. With sessions the store recognises the repeats and applies
    each addition once.
  expect: depends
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
  client: {attempts: 3, attempt_timeout: 200ms, operation_timeout: 2s}
  faults:
    events:
      - {at: 1s, for: 500ms, fault: pause, target: leader}
factors:
  sessions:
    with sessions: {client.sessions: true}
    without sessions: {client.sessions: false}
checks:
  - {measure: invalid, most: 0, in: all, label: an addition counted twice}
controls:
  - {measure: invalid, most: 0, with: {client.attempts: 1, client.sessions: false},
     label: an addition counted twice without retries}
