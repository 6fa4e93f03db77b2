# A small replicated store. `--set reads=first` fixes its bug.
version: 1
name: shelf
options: {reads: [nearest, first]}
lists: {everybody: {each: "{{host}}", between: ","}}
needs: {python3: apt-get install python3}
node:
  processes:
    shelf: [python3, "{{folder}}/server.py", "{{host}}", "{{data}}/shelf.log", "{{everybody}}"]
client: [python3, client.py, "{{reads}}"]
workloads: [register]
