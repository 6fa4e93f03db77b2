version: 1
name: sessions-come-free
claim:
  episodes: [S1.E13, S1b.E16]
  topic: Consistency
  question: Does an eventually consistent store let clients read their own writes?
  depends_on: whether they keep to one node
  says: An eventually consistent store lets clients read their own writes.
  form: always
  stance: not-in-episode
  source: {heading: part 1}
  context: Both episodes list session consistency beside eventual consistency. Neither says how they differ.
  theory: >-
    A client that moves to another node may get there before its own write does. With a session token, the node waits
    for what the client has seen, or refuses the request.
  expect: refuted
  finding: >-
    In a partition, clients that move between CRDT nodes lost a session guarantee in {broken}. With session tokens
    they did in {tokens}, because a node then refuses what it cannot answer.
  piloted: true
setup: >-
  Clients send each request to a random one of five CRDT nodes, and the network is split for 2 s. A session token tells
  a node which updates the client has already seen. A checker tests the session guarantees, such as reading one's own
  writes.
plan:
  protocol: crdt
  time_limit: 4s
  workload: {name: causal-session, writes_per_key: 256}
  load: {concurrency: 10, rate: 100}
  client: {operation_timeout: 1s, sticky: false, tokens: false}
  faults:
    events:
      - {at: 1s, for: 2s, fault: partition, shape: halves, target: minority}
checks:
  - {id: broken, measure: invalid, most: 0, label: a broken session guarantee}
controls:
  - {id: tokens, measure: invalid, most: 0, in: all, with: {client.tokens: true}, label: a broken session guarantee with session tokens}
  - {measure: invalid, most: 0, with: {client.sticky: true}, label: a broken session guarantee while each client kept to one node}
rival:
  with: {client.sticky: true}
  controls:
    - {id: refused, measure: served, from: 1500ms, to: 2900ms, most: 90%, with: {client.sticky: false, client.tokens: true},
       label: the share served in the partition to clients that move with tokens}
  expect: supported
  finding: >-
    Clients that keep to one node lost a guarantee in {broken}. Those that move with tokens were served {refused} in
    the partition.
