# A store that rewrites its log. With the mode `in-place`, a crash in the middle loses the log.
version: 1
name: notebook
nodes: 1
options: {mode: [in-place, plain]}
node:
  processes:
    server: [python3, -BS, "{{folder}}/server.py", "{{host}}", "{{data}}", "{{mode}}", "{{host}}", "{{id}}"]
client: [python3, -BS, client.py]
workloads: [set]
