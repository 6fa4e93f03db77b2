# A replicated key-value store with 24 timing bugs, which are off by default. See ../README.md.
version: 1
name: store
nodes: 3
options: {bugs: none, evidence: evidence}
lists: {members: {each: "{{name}}={{host}}", between: ","}}
needs: {python3: apt-get install python3}
node:
  processes:
    store:
      [python3, -BS, "{{folder}}/server.py", "{{name}}", "{{members}}", "{{data}}", "{{bugs}}",
       "{{shared}}", "{{evidence}}"]
  restart: {store: [75]}  # A node stops on purpose after a failed file call.
  data_files: ["log-*", "state-*"]
client: [python3, -BS, client.py, "{{bugs}}"]
workloads: {register: linearizable, set: linearizable}
plan:
  workload: {name: register}
  load: {concurrency: 6, rate: 100}
  client: {operation_timeout: 1s}
  faults: {random: {}}
