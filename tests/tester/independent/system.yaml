# Nodes that never talk to each other, and say so.
version: 1
name: independent
nodes: 2
independent_nodes: true
node:
  processes:
    store: [python3, -BS, "{{folder}}/node_ids.py", "{{host}}", "{{data}}", plain, "", "{{id}}"]
client: [python3, -BS, client.py]
workloads: [unique-ids]
