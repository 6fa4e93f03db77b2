version: 1
name: hot-keys-cap-commits
claim:
  episodes: [S1b.E35]
  topic: Transactions
  question: Does two-phase commit limit a hot key to one commit for each round trip?
  says: With two-phase commit, more clients cannot push a hot key past one commit for each round trip.
  form: when
  stance: not-in-episode
  source: {heading: its list of topics}
  context: >-
    The episode is an outline, which names the Universal Scalability Law. Contention is one of its two terms.
  theory: >-
    A home holds its lock from the prepare until the commit, which is one round trip of 20 ms. So at most 50 transfers
    a second commit. Locks never wait here, so more clients abort each other, and the rate even falls.
  expect: supported
  finding: >-
    With two-phase commit and round trips of 20 ms, transfers between two hot accounts reached {rate:4 clients} from 4
    clients, and {rate:64 clients} from 64. In the published runs, more clients lowered the rate only on real processes
    with two cores. The simulator kept its rate.
  piloted: true
setup: >-
  Two accounts live on n1 and n2, and n3 coordinates all transactions with two-phase commit. Half of the operations
  are transfers between the two. Messages take 10 ms.
plan:
  protocol: sharded
  nodes: 3
  time_limit: 3s
  node: {shards: "n1,n2"}
  workload: {name: bank, accounts: 2, transfer_max: 1}
  load: {concurrency: 4, rate: 0}
  client: {nodes: n3}
  faults:
    standing:
      - {fault: packets, shape: delay, target: all, delay: 10ms}
  expect: {operations: 0}
runs: {sim: 30, real: 6}
factors:
  clients:
    4 clients: {}
    16 clients: {load.concurrency: 16}
    64 clients: {load.concurrency: 64}
checks:
  - {id: rate, measure: goodput, f: transfer, most: 50, label: the rate of transfers}
controls:
  - {measure: goodput, f: transfer, least: 60, with: {faults: ~, load.concurrency: 1}, label: the rate of transfers of one client without delays}
rival:
  with: {node.commit: saga, model: bank-transfers, load.concurrency: 16}
  factors: {}
  expect: refuted
  finding: >-
    Sagas hold no lock across a round trip, and reached {rate} from 16 clients.
