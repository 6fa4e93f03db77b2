version: 1
name: hashing-spreads-load
claim:
  episodes: [S2.E26]
  related: [S1b.E29]
  topic: Caches and shards
  question: With a good hash function, do more shards give more throughput?
  depends_on: how popular the hottest key is
  says: With a good hash function, more shards give more throughput.
  form: always
  stance: not-in-episode
  source: {heading: part 1}
  context: >-
    The episode credits a large growth in scale to a better hash function. It does not discuss keys of unequal
    popularity.
  theory: >-
    With equally popular keys, four times the shards give a little less than four times the throughput, because the keys
    do not split exactly evenly. With a Zipf exponent of 1.5, one key gets 40 % of the requests. No hash can split one
    key, so its shard sets the rate and the ratio is about 1.3.
  expect: refuted
  finding: >-
    With 64 clients, eight shards gave {even} the throughput of two with equally popular keys, but {hot} when one key
    got about 40 % of the requests.
  piloted: true
  changed: the experiment.
setup: >-
  Each shard is a server that can answer 100 requests a second. A hash of the key picks the shard. 64 clients read 640
  keys as fast as they get answers. The keys are either equally popular, or follow a Zipf distribution with one hot key.
  We compare 8 shards with 2.
plan:
  protocol: service
  nodes: 8
  time_limit: 6s
  node: {calls: none, workers: 1, service-time: 10ms, service-law: exponential}
  # Few keys split unevenly, and the fuller shard then sets the rate. The hash splits these 337 to 303.
  workload: {name: register, keys: 640, operations_per_key: 1000000, concurrency_per_key: 64, mix: {read: 1}, skew: 1.5}
  load: {concurrency: 64, rate: 0}
  client: {balance: key}
runs: {sim: 20, real: 6}
checks:
  - {id: hot, measure: goodput, from: 1s, against: {nodes: 2}, least: 2.5, in: median, label: the throughput of 8 shards relative to 2 with a hot key}
controls:
  - {id: even, measure: goodput, from: 1s, with: {workload.skew: ~}, against: {nodes: 2}, least: 2.5,
     label: the throughput of 8 shards relative to 2 with equally popular keys}
  - {measure: goodput, from: 1s, with: {nodes: 2, workload.skew: ~}, least: 170, most: 230, label: the throughput of 2 shards with equally popular keys}
rival:
  with: {workload.skew: 0.7}
  expect: supported
  finding: >-
    With a milder skew, a Zipf exponent of 0.7 in place of 1.5, they gave {hot}.
