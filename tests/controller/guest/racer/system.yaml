# One server with a thread for each client. Without `locked`, two threads can give their elements the same place.
version: 1
name: racer
nodes: 1
options: {server: guest_racy_store, locked: ["no", "yes"]}
needs: {python3: apt-get install python3}
node: {processes: {store: ["{{server}}", "{{locked}}"]}}
client: [python3, -S, client.py]
workloads: [set]
plan:
  time_limit: 1s
  load: {concurrency: 4, rate: 400}
  faults: {}
