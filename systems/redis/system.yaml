# Redis with asynchronous replication, and Sentinel for failover. As its documentation says, it can lose acknowledged
# writes at a failover. `ordeal run --system redis --plan failover --workload set` lists the lost writes.
version: 1
name: redis
options:
  down_after: 1000      # ms without an answer until a Sentinel takes the master for dead
  wait: 0               # how many replicas must have a write before the client reports it, by WAIT
  rewrite_at: 64mb      # the least size at which the append-only file is rewritten
needs: {redis-server: apt-get install redis-server, redis-sentinel: apt-get install redis-sentinel, python3: apt-get install python3}
node:
  files:
    "{{data}}/redis.conf": |
      bind {{ip}}
      port 6379
      dir {{data}}
      protected-mode no
      appendonly yes
      appendfsync always
      auto-aof-rewrite-min-size {{rewrite_at}}
      replica-announce-ip {{host}}
      repl-timeout 5
      repl-diskless-sync-delay 0
    "{{data}}/sentinel.conf": |
      bind {{ip}}
      port 26379
      dir {{data}}
      protected-mode no
      # On Kubernetes, hosts are DNS names, which stay the same when a pod is replaced.
      sentinel resolve-hostnames yes
      sentinel announce-hostnames yes
      sentinel announce-ip {{host}}
      sentinel monitor ordeal {{first}} 6379 2
      sentinel down-after-milliseconds ordeal {{down_after}}
      sentinel failover-timeout ordeal 5000
  processes:
    redis: [redis-server, "{{data}}/redis.conf"]
    sentinel: [redis-sentinel, "{{data}}/sentinel.conf"]
  after_first_start:
    - {nodes: others, run: [redis-cli, -h, "{{ip}}", -e, replicaof, "{{first}}", 6379]}
  version: [redis-server, --version]
client: {like: redis, module: sentinel.py, settings: {wait: "{{wait}}"}}
ready_check: true
workloads: [register, set]
search: {options: {rewrite_at: [16kb]}}
