# A store that rewrites its log. With the mode `in-place`, a crash in the middle loses the log.
# With `forgetful`, every restart loses it.
version: 1
name: notebook
nodes: 1
options: {mode: [in-place, plain, forgetful]}
node:
  processes:
    server: [python3, -BS, "{{folder}}/server.py", "{{host}}", "{{data}}", "{{mode}}", "{{host}}", "{{id}}"]
client: [python3, -BS, client.py]
workloads: [set]
vm: {paths: [/etc/debian_version], memory: 1GiB}
