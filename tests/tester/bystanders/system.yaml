# A server that is started without Ordeal's library, beside two processes that have it and read the clock.
version: 1
name: bystanders
nodes: 1
options: {server: ids, mode: clock}
node:
  processes:
    store: [env, -u, LD_PRELOAD, python3, -BS, "{{folder}}/{{server}}.py", "{{host}}", "{{data}}", "{{mode}}", "", "1"]
    watchdog: [sh, -c, "while sleep 0.2; do date; done"]
    exporter: [python3, -BS, "{{folder}}/clock_sidecar.py"]
client: [python3, -BS, client.py]
workloads: [unique-ids, set]
