version: 1
name: one-failure-takes-all
claim:
  episodes: [S1b.E07]
  topic: Partitions and failures
  question: Does one failure reach every service that depends on it?
  depends_on: whether retries outlast the failure
  says: One failure reaches every service that has a path of required calls to it.
  form: when
  stance: not-in-episode
  source: {heading: part 1}
  context: >-
    The episode holds that above a critical density of dependencies a single failure spreads to the whole mesh. This
    experiment does not look for that threshold. It uses fixed graphs, and shows only that running services fail as
    reachability predicts.
  theory: >-
    A service fails exactly when a path of required calls leads from it to the dead one. In the dense mesh that is all 8
    services, and in the sparse one 3 of 8, so 62.5 % is served. With fallbacks on the two calls to the dead service,
    the dense mesh serves everything. Density alone does not decide.
  expect: supported
  finding: >-
    One dead service left a fixed dense mesh serving {dense} of its requests, a sparse one {sparse}, and the dense one
    with fallbacks {fallback}. These shares follow from the graphs.
  piloted: true
setup: >-
  Nine services call each other, and the last one is killed. Clients ask the other eight in turn. In the dense mesh
  there are four layers, and each service calls all of the next layer: 17 dependencies. The sparse mesh has 5. With a
  fallback, a service answers without a dependency that has failed.
plan:
  protocol: service
  nodes: 9
  time_limit: 6s
  node:
    calls: "n1>n4,n1>n5,n1>n6,n2>n4,n2>n5,n2>n6,n3>n4,n3>n5,n3>n6,n4>n7,n4>n8,n5>n7,n5>n8,n6>n7,n6>n8,n7>n9,n8>n9"
    call-timeout: 1s,n7=100ms,n8=100ms    # a fallback helps only if it comes before the caller's own timeout
    workers: 64
    service-time: 1ms
  workload: {name: register, keys: 16, concurrency_per_key: 64, mix: {read: 1}}
  load: {mode: open, concurrency: 20, rate: 80}
  client: {balance: in-turn, nodes: "n1,n2,n3,n4,n5,n6,n7,n8"}
  faults:
    events:
      - {at: 2500ms, for: 3s, fault: kill, target: n9}
runs: {sim: 30, real: 6}
checks:
  - {id: dense, measure: served, from: 3500ms, to: 5s, most: 10%, label: the share of requests served in the dense mesh}
controls:
  - {id: sparse, measure: served, from: 3500ms, to: 5s, least: 55%, most: 70%, with: {node.calls: "n1>n4,n2>n5,n3>n6,n4>n7,n7>n9"},
     label: the share of requests served in the sparse mesh}
  - id: fallback
    measure: served
    from: 3500ms
    to: 5s
    least: 90%
    with:
      node.calls: "n1>n4,n1>n5,n1>n6,n2>n4,n2>n5,n2>n6,n3>n4,n3>n5,n3>n6,n4>n7,n4>n8,n5>n7,n5>n8,n6>n7,n6>n8,n7>n9?,n8>n9?"
    label: the share of requests served in the dense mesh with fallbacks
  - {measure: served, from: 1s, to: 2s, least: 99%, label: the share of requests served before the failure}
rival:
  with: {faults.events.0: {at: 3500ms, for: 500ms, fault: kill, target: n9}, time_limit: 9s, client.attempts: 5,
         client.backoff: {first: 500ms}, client.operation_timeout: 8s}
  expect: refuted
  finding: >-
    When the service is back after 0.5 s and clients retry, the dense mesh served {dense}.
