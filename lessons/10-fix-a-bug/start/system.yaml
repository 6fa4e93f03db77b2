version: 1
name: shelf
nodes: 3
passive_nodes: [n2, n3]
lists: {everybody: {each: "{{host}}", between: ","}}
needs: {python3: apt-get install python3}
node:
  processes:
    shelf: [python3, "{{folder}}/server.py", "{{host}}", "{{data}}/shelf.log", "{{everybody}}"]
client: [python3, client.py]
workloads: [register]
