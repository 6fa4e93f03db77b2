# Five independent Redis servers for Redlock. See docs/guides/locks.md, and try `ordeal run --plan locks/redis/pause`.
# Each node has a second server for its copy of the protected resource. That one always syncs, so that a lost update is the lock's doing.
version: 1
name: redis-locks
nodes: 5
options:                         # of the lock servers, as in redis.conf
  appendonly: ["yes", "no"]
  appendfsync: [always, everysec, "no"]
needs: {redis-server: apt-get install redis-server, python3: apt-get install python3}
node:
  files:
    "{{data}}/common.conf": |
      bind {{ip}}
      dir {{data}}
      protected-mode no
      save ""
  processes:
    locks: [redis-server, "{{data}}/common.conf", --port, 6379, --appendonly, "{{appendonly}}", --appendfsync, "{{appendfsync}}", --appenddirname, locks]
    resource: [redis-server, "{{data}}/common.conf", --port, 6380, --appendonly, "yes", --appendfsync, always, --appenddirname, resource]
  version: [redis-server, --version]
client: [python3, -S, client.py]
workloads: [lock]
