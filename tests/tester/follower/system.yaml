# A store that promises no more than sequential consistency.
version: 1
name: follower
nodes: 2
options: {mode: plain}
lists: {everybody: {each: "{{host}}", between: ","}}
needs: {python3: apt-get install python3}
node:
  processes:
    follower:
      [python3, -BS, "{{folder}}/follower.py", "{{host}}", "{{data}}", "{{mode}}", "{{everybody}}", "{{id}}"]
client: [python3, -BS, client.py]
workloads: {register: sequential}
