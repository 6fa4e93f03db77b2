# A store that gets no requests from clients, may take long to start, and forgets everything at a restart.
version: 1
name: passive-store
nodes: 2
start_timeout: 5m
node:
  processes:
    toy: [python3, -BS, "{{folder}}/front.py", "{{host}}", "{{data}}", forgets, "", "{{id}}"]
roles:
  store: {nodes: [n1], passive: true}
  web: {}
client: [python3, -BS, client.py]
workloads: {set: set-full}
