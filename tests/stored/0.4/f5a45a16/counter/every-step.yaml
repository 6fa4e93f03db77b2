version: 1
workload: pn-counter
nodes: 2
nemesis: [partition, loss, duplicate, kill, retry]
availability: any
recovery: 3s
seed: 9
steps:
  - {invoke: add, node: n1, value: 3}
  - {deliver: added, from: n1, to: n2, number: 1}
  - {timer: n1}
  - {crash: n1}
  - {crash: n2, keeps: 1}
  - {invoke: add, node: n1, value: 4, at: 3s, crash_after: 2}
  - {drop: added, from: n1, to: n2, number: 2}
  - {retry: 2, node: n2}
