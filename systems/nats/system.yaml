# NATS JetStream with one stream, which has a replica on each node. It acknowledges a message before it is on disk.
version: 1
name: nats
options:
  server: nats-server
  extra: ""  # From version 2.10, `--set "extra=sync_interval: always"` syncs every message.
lists: {routes: {each: "nats://{{host}}:6222", between: ","}}
needs: {"{{server}}": apt-get install nats-server, python3: apt-get install python3}
node:
  files:
    "{{data}}/nats.conf": |
      server_name: {{name}}
      listen: "{{ip}}:4222"
      jetstream {
        store_dir: "{{data}}"
        {{extra}}
      }
      cluster {
        name: test
        listen: "{{ip}}:6222"
        routes: [{{routes}}]
        # Any replica may answer a direct get. This keeps it on the node that was asked.
        permissions { import { deny: ["$JS.API.DIRECT.>"] }, export { deny: ["$JS.API.DIRECT.>"] } }
      }
  processes:
    nats: ["{{server}}", -c, "{{data}}/nats.conf"]
  data_files: ["jetstream/*/streams/S/msgs/*.blk"]
  version: ["{{server}}", --version]
client: [python3, client.py]
ready_check: true
workloads: {set: set-full, revisions: revisions}
plan:
  workload: {name: set, elements_per_key: 32}
  load: {concurrency: 6, rate: 60}
  client: {operation_timeout: 1s}
  expect: {recovery: 20s}
faults:
  # Makes the target the stream's leader.
  lead:
    inject: [python3, lead.py, become, "{{ip}}", "{{name}}"]
    verify: [python3, lead.py, is, "{{ip}}", "{{name}}"]
    permanent: true
    target: follower
