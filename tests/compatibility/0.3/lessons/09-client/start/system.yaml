version: 1
name: shelf
nodes: 1
options: {disk: [keeps, forgets], network: [works, resets]}
needs: {python3: apt-get install python3}
node:
  processes:
    shelf: [python3, "{{folder}}/server.py", "{{host}}", "{{data}}/shelf.log", "{{disk}}", "{{network}}"]
client: [python3, client.py]
workloads: [register]
