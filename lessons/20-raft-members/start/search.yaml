# The last step searches with the lab's own copy of this file. To search for longer, run:
#     ordeal sim --bin . --plan search.yaml --seeds 1..10000 --shrink small.yaml
# It leaves out `invariants: raft`, because those checks assume that the members never change.
version: 1
workload: lin-kv
nodes: 5
nemesis: [partition, loss, duplicate, kill]
