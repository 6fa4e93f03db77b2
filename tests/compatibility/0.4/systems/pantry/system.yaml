# The small store of docs/guides/your-own-database.md. `--set flush=always` fixes its bug.
version: 1
name: pantry
options: {flush: [lazily, always]}
lists: {everybody: {each: "{{host}}", between: ","}}
needs: {python3: apt-get install python3}
node:
  processes:
    pantry: [python3, "{{folder}}/server.py", "{{host}}", "{{data}}/log", "{{everybody}}", "{{flush}}"]
client: [python3, client.py]
workloads: [register]
