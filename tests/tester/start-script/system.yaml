# A shell starts the store, and reports its signal as an exit code.
version: 1
name: start-script
nodes: 1
node:
  processes:
    toy: [sh, -c, 'python3 -BS "$@"; exit $?', sh, "{{folder}}/disk_errors.py", "{{host}}", "{{data}}", segfaults, "", "{{id}}"]
client: [python3, -BS, client.py]
workloads: [set]
