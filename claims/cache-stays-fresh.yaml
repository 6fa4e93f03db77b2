version: 1
name: cache-stays-fresh
claim:
  episodes: [S2.E27]
  related: [S1b.E31]
  topic: Caches and shards
  question: Does writing through a cache keep it correct?
  depends_on: whether each key always uses the same cache
  says: Writing through a cache keeps it correct.
  form: always
  stance: not-in-episode
  source: {heading: part 1}
  context: >-
    The episode describes write-through as one of several caching patterns, and warns that invalidation and coherence
    between caches are hard. It does not say whether write-through is enough.
  theory: >-
    A single cache sees every write, so it never serves an old value. With two caches, a write through one leaves the
    other unchanged. That one serves the old value until its entry expires, for up to 1 s.
  expect: refuted
  finding: >-
    Two write-through caches that keep values for 1 s and do not invalidate each other gave a stale read in {stale}. A
    single cache did in {one}.
  piloted: true
setup: >-
  Clients read and write through caches in front of one database. A cache keeps a value for 1 s. It passes each write on
  to the database and discards its own copy. All clients use one cache, or they are spread over two. A stale read
  returns a value that a completed write had already replaced.
plan:
  protocol: service
  nodes: 3
  time_limit: 3s
  node: {calls: all>n1, service-time: 1ms, cache-ttl: "n2=1s,n3=1s"}
  workload: {name: register, keys: 4, mix: {read: 4, write: 1}}
  load: {concurrency: 6, rate: 200}
  client: {nodes: "n2,n3"}
checks:
  - {id: stale, measure: invalid, most: 0, label: a stale read with two caches}
controls:
  - {id: one, measure: invalid, most: 0, in: all, with: {client.nodes: n2}, label: a stale read with one cache}
  - {measure: invalid, most: 0, with: {node.cache-ttl: ~}, label: a stale read without caching}
rival:
  with: {client.balance: key}
  expect: supported
  finding: >-
    When each key always goes through the same cache, a read was stale in {stale}.
