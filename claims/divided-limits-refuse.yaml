version: 1
name: divided-limits-refuse
claim:
  episodes: [S1b.E19]
  topic: Load balancing
  question: Does a rate limit that is divided among nodes refuse traffic below the total?
  depends_on: how evenly clients spread
  says: A rate limit that is divided among nodes refuses traffic below the total.
  form: when
  stance: not-in-episode
  source: {heading: part 2}
  context: >-
    The episode is an outline, which names distributed rate limiting without a statement.
  theory: >-
    Each node admits 50 requests a second. Of 160, one node serves 50 / 160 = 31 %, and two serve 63 %. Four get 40
    each, and serve all.
  expect: supported
  finding: >-
    Four servers that each allow 50 requests a second served {limited:one node} of 160/s sent to one of them, and
    {spread} if spread evenly.
  piloted: true
setup: >-
  Four servers each have a token bucket for 50 requests a second. Clients send 160 a second at random times, to one
  server or to two. Requests are counted once the first burst is over.
plan:
  protocol: service
  nodes: 4
  time_limit: 6s
  node: {calls: none, service-time: 1ms, rate-limit: 50}
  workload: {name: register, keys: 8, concurrency_per_key: 64, mix: {read: 1}}
  load: {mode: open, concurrency: 8, rate: 160}
  client: {balance: in-turn, nodes: n1}
runs: {sim: 30, real: 6}
factors:
  traffic:
    one node: {}
    two nodes: {client.nodes: "n1,n2"}
checks:
  - {id: limited, measure: served, from: 2s, most: 75%, label: the share of requests served}
controls:
  - {id: spread, measure: served, from: 2s, least: 99%, with: {client.nodes: ~}, label: the share served when all four nodes are asked}
rival:
  with: {client: {balance: in-turn, attempts: 4}}
  factors: {}
  expect: refuted
  finding: >-
    With clients that ask all four in turn and retry, they served {limited}.
