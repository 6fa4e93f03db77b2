version: 1
name: edge-cache-is-free
claim:
  episodes: [S1.E02]
  topic: Caches and shards
  question: Does an edge cache make reads fast, with at most 10 % of them stale?
  depends_on: how often the pages change
  says: An edge cache hides the distance to the origin, and at most a tenth of its answers are stale.
  form: when
  stance: not-in-episode
  source: {heading: part 3}
  context: The episode lists consistency against edge caching as a trade-off, and gives no figures.
  theory: >-
    A hit saves two round trips to the origin, one of them for the connection. A copy lives for one to two seconds, and
    is stale from the next write on. If a page changes about once a second, about half of its reads are stale.
  expect: refuted
  finding: >-
    With the origin 40 ms away, nginx cut the median read from {uncached} ms to {ms} ms. With a lifetime of 1 s and one
    write for ten reads, {stale} % of the reads were stale.
  piloted: true
setup: >-
  Clients make 80 requests a second for eight pages. They read at nginx, and write at the origin. Packets between those
  two take 20 ms each way. A read is stale if the origin had a newer version before the read began.

  The published runs shared their machine with other tests.
plan:
  system: {folder: systems/nginx, ttl: 1s, reads_per_write: 10}
  time_limit: 5s
  load: {concurrency: 8, rate: 80}
  faults:
    standing:
      - {fault: packets, shape: delay, target: "n1>n2,n2>n1", delay: 20ms}
checks:
  - {id: ms, measure: own, name: ms, of: p50, from: 1s, most: 20, label: the median latency of a read in ms}
  - {id: stale, measure: own, name: stale, from: 1s, most: 10, label: the percentage of stale reads}
controls:
  - {id: uncached, measure: own, name: ms, of: p50, from: 1s, least: 80, with: {system.cache: "off"},
     label: the median latency in ms without the cache}
  - {measure: own, name: stale, from: 1s, most: 0, with: {system.cache: "off"},
     label: the percentage of stale reads without the cache}
rival:
  with: {system.reads_per_write: 200}
  environments: [real]
  expect: supported
  finding: With one write for 200 reads, {stale} % were stale, and the median read took {ms} ms.
