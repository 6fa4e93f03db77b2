# One node that keeps sets, in files of its own, in SQLite or in LMDB. files.py and sqlite.py list the styles.
# registers.py keeps registers instead.
version: 1
name: sets
nodes: 1
options:
  server: [files.py, sqlite.py, lightning.py, registers.py]
  style: log
node:
  processes:
    server: [python3, -BS, "{{folder}}/{{server}}", "{{ip}}", "{{data}}", "{{style}}"]
client: [python3, -BS, client.py]
workloads: {set: set-full, register: linearizable}
