# Sets whose elements reach a reader through a log (n1) and a queue (n2). server.py lists the styles.
version: 1
name: early
nodes: 2
options: {style: [correct, acknowledges-first, no-outbox]}
passive_nodes: [n2]
lists: {queue: {each: "{{host}}", role: queue}}
roles:
  api: {nodes: [n1], processes: {api: [python3, -BS, "{{folder}}/server.py", api, "{{ip}}", "{{data}}", "{{queue}}", "{{style}}"]}}
  queue: {processes: {queue: [python3, -BS, "{{folder}}/server.py", queue, "{{ip}}", "{{data}}", "{{queue}}", "{{style}}"]}}
client: [python3, -BS, client.py]
workloads: {set: set-full}
