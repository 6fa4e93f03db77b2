# The nodes talk to each other by a second address. With `device: lo`, Ordeal does not learn it, as behind published ports.
version: 1
name: second-address
nodes: 2
options: {device: [eth0, lo]}
lists: {others: {each: "10.99.0.{{id}}", between: ","}}
node:
  before_first_start:
    - run: [ip, address, replace, "10.99.0.{{id}}/32", dev, "{{device}}"]
    - run: [ip, route, replace, 10.99.0.0/24, dev, eth0, src, "10.99.0.{{id}}"]
  processes:
    store: [python3, -BS, "{{folder}}/fallback_reads.py", "0.0.0.0", "{{data}}", plain, "{{others}}", "{{id}}"]
client: [python3, -BS, client.py]
workloads: [register]
