# A toy store under a workload of its own.
version: 1
name: own-workload
nodes: 1
options: {mode: "0"}
node:
  processes:
    toy: [python3, -BS, "{{folder}}/read_only.py", "{{host}}", "{{data}}", "{{mode}}", "{{host}}", "{{id}}"]
client: [python3, -BS, client.py]
workloads:
  memos: {generate: python3 -BS memos.py generate, check: python3 -BS memos.py check}
