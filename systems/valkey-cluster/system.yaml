# Valkey in cluster mode: three primaries without replicas, each syncing every write. So each key should be linearizable.
version: 1
name: valkey-cluster
options:
  rewrite_at: 64mb
lists: {members: {each: "{{host}}:6379", between: " "}}
needs: {valkey-server: micromamba install -c conda-forge valkey-server, python3: apt-get install python3}
node:
  files:
    "{{data}}/valkey.conf": |
      bind {{ip}}
      protected-mode no
      dir {{data}}
      save ""
      appendonly yes
      appendfsync always
      auto-aof-rewrite-min-size {{rewrite_at}}
      cluster-enabled yes
      cluster-node-timeout 2000
      cluster-require-full-coverage no
  processes:
    valkey: [valkey-server, "{{data}}/valkey.conf"]
  after_first_start:
    - {run: "valkey-cli -h {{ip}} cluster info | grep -q assigned:16384 || valkey-cli --cluster create {{members}} --cluster-yes", nodes: first}
  version: [valkey-server, --version]
client: {like: redis, module: cluster.py}
ready_check: true
workloads: {register: linearizable, set: set-full-linearizable, counter: counter}
faults:
  # Moves half of the target's slots to another node with CLUSTER MIGRATESLOTS, which is new in Valkey 9.
  migrate:
    inject: [python3, migrate.py, move, "{{ip}}", "{{data}}"]
    verify: [python3, migrate.py, moved, "{{ip}}", "{{data}}"]
    heal: [rm, -f, "{{data}}/moving"]
search:
  options: {rewrite_at: [4kb]}
