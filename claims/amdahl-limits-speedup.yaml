version: 1
name: amdahl-limits-speedup
claim:
  episodes: [S1b.E36]
  topic: Load and queues
  question: If a tenth of a job is serial, do ten servers make it about 5.3 times as fast?
  depends_on: whether its parts take equally long
  says: If a tenth of a job is serial, ten servers make it about 5.3 times as fast.
  form: when
  stance: not-in-episode
  source: {heading: its list of topics}
  context: The episode is only an outline, which names Amdahl's law without a statement.
  theory: >-
    One server needs 10 + 90 ms. Ten need 10 + 9 ms, so the speed-up is 100 / 19, less the time of the messages.
  expect: supported
  finding: >-
    With fixed service times, ten helpers made a job with a serial tenth {gain} as fast as one. Without a serial part
    they made it {free} as fast.
  piloted: true
setup: >-
  One client sends one job at a time. n1 works on it for 10 ms, and then waits for all of its helpers. The plan
  divides the other 90 ms among ten helpers, or gives them to one. Service times are fixed.
plan:
  protocol: service
  nodes: 11
  time_limit: 4s
  node: {calls: "n1>n2,n1>n3,n1>n4,n1>n5,n1>n6,n1>n7,n1>n8,n1>n9,n1>n10,n1>n11", workers: 1, service-time: "9ms,n1=10ms",
         service-law: fixed}
  workload: {name: register, keys: 16, concurrency_per_key: 64, mix: {read: 1}}
  load: {concurrency: 1, rate: 0}
  client: {nodes: n1}
  expect: {operations: 10}
runs: {sim: 20, real: 6}
checks:
  - {id: gain, measure: goodput, from: 1s, against: {nodes: 2, node.calls: n1>n2, node.service-time: "90ms,n1=10ms"}, least: 4, most: 5.6,
     label: the rate of jobs relative to one helper}
controls:
  - {id: free, measure: goodput, from: 1s, with: {node.service-time: "10ms,n1=0ms"},
     against: {nodes: 2, node.calls: n1>n2, node.service-time: "100ms,n1=0ms"}, least: 7, label: the same without a serial part}
rival:
  with: {node.service-law: exponential}
  expect: refuted
  finding: >-
    With random service times, each job waits for its slowest helper, and was {gain} as fast.
