version: 1
name: two-anomalies
nodes: 1
options: {bugs: ["on", "off"]}
node:
  processes:
    server: [python3, -BS, "{{folder}}/server.py", "{{ip}}", "{{data}}", "{{bugs}}"]
client: [python3, -BS, client.py]
workloads: {set: set-full-linearizable}
known:
  - {round: "*", symptom: duplicate, reason: It must hide no other anomaly}
  - {round: no fault, symptom: duplicate, reason: The same}
