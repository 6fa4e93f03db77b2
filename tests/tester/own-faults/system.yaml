# A correct store with faults of its own, which misbehave in different ways.
version: 1
name: own-faults
nodes: 1
node:
  processes:
    store: [python3, -BS, "{{folder}}/lockable.py", "{{host}}", "{{data}}", plain, "", "{{id}}"]
client: [python3, -BS, client.py]
workloads: [register]
faults:
  slow-lock:
    inject: [sh, -c, "sleep 2; touch {{data}}/locked"]
    verify: [test, -e, "{{data}}/locked"]
    heal: [rm, -f, "{{data}}/locked"]
  lock-for-good:
    inject: [touch, "{{data}}/locked"]
    verify: [test, -e, "{{data}}/locked"]
  lock-at-next-start:
    inject: [touch, "{{data}}/locked", "{{data}}/lock-at-start"]
    verify: [test, -e, "{{data}}/locked"]
    heal: [rm, -f, "{{data}}/locked"]
