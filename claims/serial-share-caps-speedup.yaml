version: 1
name: serial-share-caps-speedup
claim:
  episodes: [S1b.E36]
  topic: Load and queues
  question: Does a shared tenth of the work cap the speed-up at about ten?
  says: A shared tenth of the work caps the speed-up at about ten.
  form: when
  stance: not-in-episode
  source: {heading: its list of topics}
  context: The episode is only an outline, which names Amdahl's law without a statement.
  theory: >-
    A request takes 45 ms at its own server and 5 ms at the shared one. One server answers 20 a second. The shared
    server can answer 200, so no number of servers gives more than ten times that.
  expect: supported
  finding: >-
    With a tenth of each request's work on one shared server, 24 servers had {gain} the throughput of one. Without it
    they had {free}. This is a bottleneck, and not Amdahl's law.
  piloted: true
setup: >-
  48 clients send requests as fast as they are answered, to 24 servers or to one. Each server works for 45 ms, and then
  calls one shared server that works for 5 ms. Service times are fixed.
plan:
  protocol: service
  nodes: 25
  time_limit: 6s
  node: {calls: all>n1, workers: 1, service-time: "45ms,n1=5ms", service-law: fixed}
  workload: {name: register, keys: 16, concurrency_per_key: 64, mix: {read: 1}}
  load: {concurrency: 48, rate: 0}
  client: {nodes: "n2,n3,n4,n5,n6,n7,n8,n9,n10,n11,n12,n13,n14,n15,n16,n17,n18,n19,n20,n21,n22,n23,n24,n25"}
runs: {sim: 10, real: 6}
checks:
  - {id: gain, measure: goodput, from: 1s, against: {nodes: 2, client.nodes: n2, load.concurrency: 2}, least: 8, most: 11,
     label: the throughput of 24 servers relative to one}
controls:
  - {id: free, measure: goodput, from: 1s, with: {node.service-time: "50ms,n1=0ms"}, against: {nodes: 2, client.nodes: n2, load.concurrency: 2},
     least: 15, label: the throughput of 24 servers relative to one without shared work}
rival:
  with: {node.service-law: exponential}
  expect: supported
  finding: >-
    With random service times, they had {gain}.
