version: 1
name: links-grow-squared
claim:
  episodes: [S1.E06]
  topic: Load and queues
  question: If all nodes talk to all, does the traffic grow with the square of their number?
  depends_on: whether they are idle
  says: Where every node talks to every other, the background traffic grows with the square of the number of nodes.
  form: when
  stance: not-in-episode
  source: {heading: part 1}
  context: >-
    The episode applies Metcalfe's law, by which the value of a network grows with the square of its members, to
    systems. It speaks of value and not of traffic. The claim tests the count of links behind that law.
  theory: >-
    Where every node talks to every other, 9 nodes have 72 directed links and 3 nodes have 6, a ratio of 12. Where nodes
    talk only to a leader, the ratio is 8 to 2, or 4.
  expect: supported
  finding: >-
    Nine nearly idle CRDT nodes, which all talk to all, sent {all} the messages of three. Nine Raft nodes, which talk
    to a leader, sent {star}.
  piloted: true
setup: >-
  A nearly idle cluster runs with 9 nodes and with 3, and the messages between nodes are counted. CRDT nodes gossip with
  all their peers. Raft nodes talk only to the leader. Three times the nodes would give nine times the messages.
plan:
  protocol: crdt
  nodes: 9
  time_limit: 3s
  workload: {name: causal-register}
  load: {concurrency: 1, rate: 4}
  expect: {operations: 5}
checks:
  - {id: all, measure: messages, against: {nodes: 3}, least: 9, label: the traffic of 9 CRDT nodes relative to 3}
controls:
  - {id: star, measure: messages, with: {protocol: raft}, against: {nodes: 3}, most: 6, label: the traffic of 9 Raft nodes relative to 3}
  - {measure: messages, with: {nodes: 3, time_limit: 6s}, against: {time_limit: 3s}, least: 1.6, most: 2.5,
     label: the traffic of 6 s relative to 3 s}
rival:
  with: {load: {concurrency: 6, rate: 300}}
  expect: refuted
  finding: >-
    Under 300 operations a second, the CRDT nodes sent {all} the messages.
