version: 1
name: etcd-survives-cut-link
claim:
  episodes: [S1.E10, S1b.E15]
  topic: Partitions and failures
  question: Do etcd, Raft and Multi-Paxos serve every client when one of the leader's links is cut?
  depends_on: whether clients try another node
  says: A consensus cluster serves all its clients in a partial partition that leaves the leader a majority.
  form: when
  stance: not-in-episode
  source: {heading: part 4}
  context: >-
    S1.E10 lists the behaviour in partitions as a difference between Raft and Paxos, and S1b.E15 lists partial
    partitions. Neither says what happens.
  theory: >-
    The node that reaches both others still hears the leader, so it supports no other candidate. The leader stays, and
    the node behind the cut link cannot serve its third of the clients.
  expect: refuted
  finding: >-
    With clients that keep to one of three nodes, etcd served {served:etcd} of the reads, Ordeal's Raft
    {served:Raft}, and its Multi-Paxos {served:Multi-Paxos}.
  piloted: true
setup: >-
  The link between the leader and one follower is cut, and the other follower reaches both. Each store has its default
  settings. Linearizable reads are counted from 2.5 s after the cut. Clients that retry were tried only with etcd.

  The published runs shared their machine with other tests.
plan:
  nodes: 3
  time_limit: 5s
  workload: {name: register, mix: {read: 4, write: 1}}
  load: {concurrency: 6, rate: 60}
  client: {operation_timeout: 600ms}
  faults:
    events:
      - {at: 500ms, for: 4500ms, fault: partition, shape: bridge, target: follower}
environments: [real]
factors:
  store:
    etcd: {system: etcd}
    Raft: {protocol: raft}
    Multi-Paxos: {protocol: multipaxos}
checks:
  - {id: served, measure: served, f: read, from: 3s, to: 4800ms, least: 90%, label: the share of reads served}
controls:
  - {measure: served, to: 400ms, least: 90%, label: the share of etcd's requests served before the cut}
rival:
  with: {client: {retry: true, attempt_timeout: 200ms, operation_timeout: 600ms}}
  factors: {store: {etcd: {system: etcd}}}
  environments: [real]
  expect: supported
  finding: When its clients tried the next node after 200 ms, etcd served {served}.
