# The nodes talk to each other by a second address, as they do behind published ports or a NodePort.
version: 1
name: second-address
nodes: 2
lists: {others: {each: "10.99.0.{{id}}", between: ","}}
node:
  before_first_start:
    - run: [ip, address, replace, "10.99.0.{{id}}/24", dev, eth0]
  processes:
    store: [python3, -BS, "{{folder}}/fallback_reads.py", "0.0.0.0", "{{data}}", plain, "{{others}}", "{{id}}"]
client: [python3, -BS, client.py]
workloads: [register]
