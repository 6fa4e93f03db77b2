version: 1
name: byzantine-survives-fewer-crashes
claim:
  episodes: [S1.E11]
  related: [S1b.E14]
  topic: Byzantine faults
  says: With the same nodes, Byzantine consensus survives fewer crashes.
  form: when
  stance: asserts
  context: >-
    The episode counts the need for 3f + 1 replicas among the costs of Byzantine fault tolerance.
  theory: >-
    Of seven nodes, Tendermint needs five and Raft four. So three crashes stop Tendermint and not Raft. Two stop
    neither.
  expect: supported
  finding: >-
    With three of seven nodes dead, Tendermint served {stopped} and Raft {raft}. With two dead, Tendermint served
    {two}.
  piloted: true
setup: >-
  Three of seven nodes are killed, and stay down. Clients ask only the other four. Successful operations are counted
  from 4 s after the crash.
plan:
  protocol: tendermint
  nodes: 7
  time_limit: 7s
  load: {concurrency: 8, rate: 50}
  client: {nodes: "n1,n2,n3,n4", operation_timeout: 2s}
  faults:
    events:
      - {at: 500ms, for: 6500ms, fault: kill, target: "n5,n6,n7"}
  expect: {operations: 5}
runs: {sim: 30, real: 6}
checks:
  - {id: stopped, measure: goodput, from: 4500ms, to: 6500ms, most: 0, label: the rate of successful operations}
controls:
  - {id: two, measure: goodput, from: 4500ms, to: 6500ms, least: 10, with: {faults.events.0.target: "n6,n7"},
     label: the rate of successful operations with two nodes dead}
  - {id: raft, measure: goodput, from: 4500ms, to: 6500ms, least: 10, with: {protocol: raft},
     label: the rate of successful operations of Raft}
