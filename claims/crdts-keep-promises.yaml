version: 1
name: crdts-keep-promises
claim:
  episodes: [S1.E15]
  topic: Consistency
  question: Do CRDTs keep every application correct through a partition?
  says: With CRDTs, an application stays correct through a partition.
  form: always
  stance: warns-against
  source: {statement: the opening}
  context: >-
    The episode holds that CRDTs merge concurrent updates without conflict, and warns that they do not solve every
    problem.
  theory: >-
    Counters and sets merge, so nothing is lost. Uniqueness is not a property that merges: both sides count on from the
    same value and hand out the same id.
  expect: refuted
  finding: >-
    With one of three CRDT nodes cut off, a counter went wrong in {wrong:a counter}, but ids drawn from a counter
    repeated in {wrong:unique ids}. Any delay between the nodes can repeat them.
  piloted: true
setup: >-
  One of three CRDT nodes is cut off for 2 s, and clients go on writing on both sides. The application is a counter, a
  set, or a generator of unique ids that is built on a counter.
plan:
  protocol: crdt
  nodes: 3
  time_limit: 3s
  load: {concurrency: 6, rate: 100}
  faults:
    events:
      - {at: 500ms, for: 2s, fault: partition, shape: isolate-one, target: n1}
factors:
  application:
    a counter: {workload.name: crdt-counter}
    a set: {workload.name: crdt-set}
    unique ids: {workload.name: unique-ids}
checks:
  - {id: wrong, measure: invalid, most: 0, label: a wrong result}
controls:
  - {measure: invalid, most: 0, with: {protocol: raft, workload.name: unique-ids}, label: a repeated id on Raft}
rival:
  with: {faults: ~}
  expect: refuted
  finding: >-
    Without any partition, ids repeated in {wrong:unique ids}.
