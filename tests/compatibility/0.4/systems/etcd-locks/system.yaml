# The locks of etcd, with leases of two seconds. The workload `set` updates a list while it holds a lock.
version: 1
name: etcd-locks
options:
  guard: ["yes", "no"]   # whether a write checks, in its transaction, that the lock is still held
  renew: [always, held]  # whether a client also renews its lease while it waits for the lock
  server: etcd
  install: apt-get install etcd-server  # shown if `server` is missing
lists: {members: {each: "{{name}}=http://{{host}}:2380", between: ","}}
needs: {"{{server}}": "{{install}}", python3: apt-get install python3}
node:
  processes:
    etcd: ["{{server}}", --name, "{{name}}", --data-dir, "{{data}}/etcd", --initial-cluster, "{{members}}",
           --listen-client-urls, "http://{{ip}}:2379", --advertise-client-urls, "http://{{host}}:2379",
           --listen-peer-urls, "http://{{ip}}:2380", --initial-advertise-peer-urls, "http://{{host}}:2380"]
  version: ["{{server}}", --version]
client: [python3, client.py, "{{guard}}", "{{renew}}"]
workloads: {set: set-full, mutex: lock-overlap}
plan:
  workload: {name: set, keys: 3}
  load: {concurrency: 6, rate: 30}
  client: {operation_timeout: 10s}
