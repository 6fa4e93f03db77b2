version: 1
name: steps-need-undoing
claim:
  episodes: [S1b.E27, S1b.E32]
  related: [S2.E26]
  topic: Transactions
  question: Does a saga show wrong totals on its way to the right balances?
  says: A saga ends with the right balances, but shows wrong totals on the way.
  form: when
  stance: not-in-episode
  source: {heading: its list of topics}
  context: >-
    The episodes are outlines, which name sagas among the patterns for transactions without a statement.
  theory: >-
    A transfer credits one account and then debits the other, and each step commits by itself. A read in between sees
    too much money. A refused transfer is undone, so the final balances are right. Two-phase commit hides the steps
    behind locks.
  expect: supported
  finding: >-
    Without faults, sagas showed a wrong total in {totals}, and a final balance that differs from the successful
    transfers in {balances}. Two-phase commit showed either in {atomic}.
  piloted: true
  changed: the experiment.
setup: >-
  Clients move money between eight accounts on three nodes, and read all accounts. Messages take 5 or 20 ms, and no
  node fails. One checker tests the total of each read. Another compares the final balances with the transfers that
  succeeded.
plan:
  protocol: sharded
  nodes: 3
  time_limit: 2s
  node: {commit: saga}
  workload: {name: bank, accounts: 8, transfer_max: 50}
  load: {concurrency: 6, rate: 60}
  faults:
    standing:
      - {fault: packets, shape: delay, target: all, delay: 5ms}
factors:
  links:
    5 ms: {}
    20 ms: {faults.standing.0.delay: 20ms}
checks:
  - {id: totals, measure: invalid, checker: bank, least: 1, label: a wrong total}
  - {id: balances, measure: invalid, with: {model: bank-transfers}, most: 0, in: all, label: a wrong final balance}
controls:
  - {id: atomic, measure: invalid, most: 0, in: all, with: {node.commit: two-phase}, label: a wrong total or balance with two-phase commit}
rival:
  with: {workload.accounts: 3, load: {concurrency: 12, rate: 200}}
  factors: {}
  expect: supported
  finding: >-
    With twelve clients on three accounts, a total was wrong in {totals}, and a final balance in {balances}.
