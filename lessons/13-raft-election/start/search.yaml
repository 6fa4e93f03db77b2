# The last step searches with the lab's own copy of this file. To search for longer, run:
#     ordeal sim --bin . --plan search.yaml --seeds 1..10000 --shrink small.yaml
version: 1
workload: none
nodes: 5
nemesis: [partition, loss, duplicate]
invariants: raft
