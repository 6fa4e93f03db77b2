version: 1
workload: pn-counter
nodes: 2
nemesis: [partition, loss, duplicate]
recovery: 10s
seed: 1
steps:
  # 1. c2 -> n2: add 3. c2 gets ok: add 3
  - {invoke: add, node: n2, value: 3}
