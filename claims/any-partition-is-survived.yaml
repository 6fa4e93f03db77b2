version: 1
name: any-partition-is-survived
claim:
  episodes: [S1b.E15]
  topic: Partitions and failures
  question: Does Raft serve the clients of its followers in every shape of partition?
  depends_on: whether clients try another node
  says: A Raft cluster serves the clients of its followers, whatever the shape of the partition.
  form: always
  stance: warns-against
  source: {statement: the opening}
  context: >-
    The episode holds that many systems handle partitions less well than they claim, and that partial and one-way
    partitions need tests of their own. The claim is the belief that it warns against.
  theory: >-
    After a clean cut the followers elect a new leader. A deaf leader steps down, because it hears no majority. With one
    cut link the leader keeps its majority, and pre-vote stops the cut follower from replacing it. That follower's
    clients stay unserved.
  expect: refuted
  finding: >-
    With clients that keep to one node, two Raft followers served {served:a clean cut} of their requests when the leader
    was cut off entirely. When only one of its links was cut, the two together served {served:one cut link}. The loss
    fell on the follower behind that link.
  piloted: true
  changed: the experiment.
setup: >-
  The leader of three Raft nodes is cut off in both directions, or is deaf, or loses only its link to one follower. A
  deaf leader's messages arrive, and those to it are lost. Requests to the two followers are counted from 3 s after the
  cut.
plan:
  nodes: 3
  time_limit: 6s
  workload: {name: register, mix: {read: 1, write: 1}}
  load: {concurrency: 6, rate: 100}
  client: {operation_timeout: 400ms}
  node: {election-timeout: 500ms, heartbeat: 50ms}
  faults:
    standing:
      - {fault: transfer, target: n1}
    events:
      - {at: 1s, for: 5s, fault: partition, shape: isolate-one, target: n1}
factors:
  cut:
    a clean cut: {}
    a deaf leader: {faults.events.0: {at: 1s, for: 5s, fault: packets, shape: loss, share: 100, target: "n2>n1,n3>n1"}}
    one cut link: {faults.events.0.shape: bridge, faults.events.0.target: n2}
checks:
  - {id: served, measure: served, node: "n2,n3", from: 4s, to: 5500ms, least: 90%, in: median,
     label: the share of requests served by the two followers}
controls:
  - {measure: served, to: 800ms, least: 99%, label: the share of requests served before the cut}
rival:
  with: {client: {attempts: 3, attempt_timeout: 200ms, operation_timeout: 1s, balance: in-turn}}
  expect: supported
  finding: >-
    Clients that try the next node after 200 ms got {served} of their answers.
