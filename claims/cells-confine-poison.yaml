version: 1
name: cells-confine-poison
claim:
  episodes: [S1.E01]
  topic: Partitions and failures
  question: Do cells confine a poison request, which breaks any server, to one cell?
  depends_on: whether tenants of every cell send it
  says: If servers are divided into cells, a request that breaks servers leaves the tenants of other cells served.
  form: when
  stance: not-in-episode
  source: {heading: part 3}
  context: The episode asks when the isolation of cells is worth its cost, and gives no answer.
  theory: >-
    In one pool, the balancer hands the request to each healthy server in turn. With two cells, it reaches only two of
    the four servers. Four of the seven other tenants use the other cell, so 57 % of their requests are served.
  expect: supported
  finding: >-
    When one of eight tenants sent requests that break a server, HAProxy with two cells served {served} of the others'
    requests. Four of those seven are in the other cell. With one pool, it served {pool}.
  piloted: true
setup: >-
  HAProxy routes eight tenants to four servers, as two cells or as one pool. One tenant sends only poison requests.
  Each makes its server fail for a second. Health checks take such a server out until it has recovered.

  The published runs shared their machine with other tests.
plan:
  system: {folder: systems/haproxy, cells: 2, poisoners: 1}
  time_limit: 3s
  load: {mode: open, concurrency: 4, rate: 100}
  expect: {operations: 0}
checks:
  - {id: served, measure: served, f: read, from: 1s, least: 45%, label: the share of the other tenants' requests served}
controls:
  - {id: pool, measure: served, f: read, from: 1s, most: 35%, with: {system.cells: 1},
     label: the share of the other tenants' requests served by one pool}
rival:
  with: {system.poisoners: 2}
  environments: [real]
  expect: refuted
  finding: When one tenant of each cell sent them, the two cells served {served}.
