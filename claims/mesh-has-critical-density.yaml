version: 1
name: mesh-has-critical-density
claim:
  episodes: [S1b.E07]
  topic: Partitions and failures
  question: Above a certain density, does one failure take down most of a service mesh?
  depends_on: how many calls have a fallback
  illustration: true
  says: A mesh of services has a critical density, above which one failure takes down most of it.
  form: when
  stance: asserts
  source: {statement: the opening}
  context: >-
    The episode models dependencies as a random graph with a giant component. It says that one failure then takes down
    everything, which we read as that component.
  theory: >-
    Each failure causes as many others as a service has callers. Below one on average, the chain ends soon. With two, it
    reaches 80 % of the services in four of five meshes, and with four it reaches 98 %.
  expect: supported
  finding: >-
    Among 400 services that call each other at random and have no fallback, one failure took down {sparse:0.5 calls each} %
    if each makes 0.5 calls on average, {dense:2 calls each} % with 2, and {dense:4 calls each} % with 4.
    These are medians, and a failure can die out at any density.
  piloted: true
plan:
  nodes: 2
  time_limit: 2s
  maelstrom: {bin: programs/mesh.py, args: [calls=0.5, share_with_fallback=0, services=400], workload: none, latency: 1ms}
runs: 40
factors:
  density:
    0.5 calls each: {}
    0.8 calls each: {maelstrom.args.0: calls=0.8}
    1.0 calls each: {maelstrom.args.0: calls=1}
    2 calls each: {maelstrom.args.0: calls=2}
    3 calls each: {maelstrom.args.0: calls=3}
    4 calls each: {maelstrom.args.0: calls=4}
checks:
  - {id: sparse, measure: own, name: down, of: sum, most: 5, where: {density: [0.5 calls each, 0.8 calls each, 1.0 calls each]},
     label: the percentage of services that fail}
  - {id: dense, measure: own, name: down, of: sum, least: 50, where: {density: [2 calls each, 3 calls each, 4 calls each]},
     label: the percentage of services that fail}
controls:
  - {measure: own, name: down, of: sum, least: 0.2, most: 0.3, with: {maelstrom.args.0: calls=0},
     label: the percentage of services that fail without any calls}
rival:
  with: {maelstrom.args.0: calls=4, maelstrom.args.1: share_with_fallback=0.8}
  factors: {}
  checks:
    - {id: dense, measure: own, name: down, of: sum, least: 50, label: the percentage of services that fail}
  expect: refuted
  finding: With 4 calls, of which four in five have a fallback, one failure took down {dense} %.
