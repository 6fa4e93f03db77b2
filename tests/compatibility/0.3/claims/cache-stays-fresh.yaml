version: 1
name: cache-stays-fresh
claim:
  episodes: [S2.E27, S1b.E31]
  says: Writing through a cache keeps it correct.
  context: >-
    S2.E27 describes write-through as one of several caching patterns, and stresses that invalidation and coherence
    between caches are hard. S1b.E31 is only an outline, which lists write-through under cache coherence. Neither says
    that write-through is enough.
  theory: >-
    A single cache sees every write, so it never serves an old value. With two caches, a write through one leaves the
    other unchanged. That one serves the old value until its entry expires, for up to 1 s.
  expect: depends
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
factors:
  caches:
    one cache: {client.nodes: n2}
    two caches: {client.nodes: "n2,n3"}
checks:
  - {measure: invalid, most: 0, in: all, label: a stale read}
controls:
  - {measure: invalid, most: 0, with: {node.cache-ttl: ~, client.nodes: "n2,n3"}, label: a stale read without caching}
