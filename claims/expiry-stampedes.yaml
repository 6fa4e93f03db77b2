version: 1
name: expiry-stampedes
claim:
  episodes: [S2.E27, S1b.E17]
  topic: Caches and shards
  question: When a popular cache entry expires, do its requests flood the database?
  depends_on: how slow the database is
  says: When a popular cache entry expires, the requests for it flood the database.
  form: when
  stance: not-in-episode
  source: {heading: part 4}
  context: >-
    S2.E27 lists the prevention of stampedes among the tasks of a distributed cache. S1b.E17 names cache stampedes as an
    example of emergent behaviour. Neither gives a size.
  theory: >-
    Every request that arrives during the first fetch also misses. That makes 1 + 200 x 0.1 = 21 calls for each expiry,
    against one with single-flight. The late fetches renew the entry, so it expires a little less often, and the ratio
    is slightly below 21.
  expect: supported
  finding: >-
    With 200 reads a second of one key and a database that needs 100 ms, the database got {calls} as many calls as
    when misses share one fetch.
  piloted: true
setup: >-
  A cache gets 200 reads a second for one key and keeps the value for 1 s. The database behind it needs 100 ms for a
  read. With single-flight, requests that miss wait for a fetch that is already under way. Without it, each one calls
  the database. Ten times the calls counts as a flood.
plan:
  protocol: service
  nodes: 2
  time_limit: 6s
  node: {calls: n2>n1, workers: 64, service-time: "0ms,n1=100ms", service-law: fixed, cache-ttl: n2=1s}
  workload: {name: register, keys: 1, operations_per_key: 1000000, concurrency_per_key: 64, mix: {read: 1}}
  load: {mode: open, concurrency: 20, rate: 200}
  client: {nodes: n2}
runs: {sim: 50, real: 6}
checks:
  - {id: calls, measure: count, counter: calls, against: {node.single-flight: true}, least: 10,
     label: the number of database calls relative to single-flight}
controls:
  # One call every 1.1 s makes 6.
  - {measure: count, counter: calls, with: {node.single-flight: true}, least: 5, most: 7,
     label: the number of database calls with single-flight}
rival:
  with: {node.service-time: "0ms,n1=5ms"}
  expect: refuted
  finding: >-
    A database that needs 5 ms got {calls} as many.
