version: 1
name: shelf
nodes: 1
options: {disk: [keeps, forgets]}
needs: {python3: apt-get install python3}
node:
  processes:
    shelf: [python3, "{{folder}}/server.py", "{{host}}", "{{data}}/shelf.log", "{{disk}}"]
client: [python3, client.py]
workloads: [register]
