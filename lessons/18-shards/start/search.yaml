# The last step searches with the lab's own copy of this file. To search for longer, run:
#     ordeal sim --bin . --plan search.yaml --seeds 1..10000 --shrink small.yaml
version: 1
workload: lin-kv
nodes: 3
nemesis: [partition, loss, duplicate, kill]
