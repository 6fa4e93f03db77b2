# Sets whose reads may be stale.
version: 1
name: eventual
nodes: 2
options: {server: stalled_replica}
lists: {everybody: {each: "{{host}}", between: ","}}
node:
  processes:
    store: [python3, -BS, "{{folder}}/{{server}}.py", "{{host}}", "{{data}}", "", "{{everybody}}", "{{id}}"]
client: [python3, -BS, client.py]
workloads: {set: set-full}
