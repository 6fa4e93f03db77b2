# docs/guides/included-clients.md explains `client`. Change `node` to start your own servers.
version: 1
name: starter
nodes: 1
needs: {redis-server: apt-get install redis-server, python3: apt-get install python3}
node:
  processes:
    redis: [redis-server, --bind, "{{ip}}", --dir, "{{data}}", --protected-mode, "no", --appendonly, "yes", --appendfsync, always]
client: {like: redis, port: 6379}
workloads: [register, set, counter]
plan:
  time_limit: 30s
  client: {operation_timeout: 3s}
  faults: {random: {kinds: [kill, pause], targets: [one]}}
  expect: {recovery: 30s}
