# docs/guides/included-clients.md explains `client`. Change `node` to start your own servers.
version: 1
name: starter
nodes: 1
lists: {members: {each: "{{name}}=http://{{host}}:2380"}}
needs: {etcd: apt-get install etcd-server, python3: apt-get install python3}
node:
  processes:
    etcd: [etcd, --name, "{{name}}", --data-dir, "{{data}}/etcd", --initial-cluster, "{{members}}",
           --listen-client-urls, "http://{{ip}}:2379", --advertise-client-urls, "http://{{host}}:2379",
           --listen-peer-urls, "http://{{ip}}:2380", --initial-advertise-peer-urls, "http://{{host}}:2380"]
client: {like: etcd, port: 2379}
workloads: [register, list-append, revisions, leases]
plan:
  time_limit: 30s
  client: {operation_timeout: 3s}
  faults: {random: {kinds: [kill, pause], targets: [one]}}
  expect: {recovery: 30s}
