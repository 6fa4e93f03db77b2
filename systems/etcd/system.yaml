# An etcd cluster of three members. With `--set reads=serializable`, any member answers reads locally, so they can be stale.
version: 1
name: etcd
options: {reads: [linearizable, serializable]}
lists: {members: {each: "{{name}}=http://{{host}}:2380", between: ","}}
needs: {etcd: apt-get install etcd-server, python3: apt-get install python3}
node:
  processes:
    etcd: [etcd, --name, "{{name}}", --data-dir, "{{data}}/etcd", --initial-cluster, "{{members}}",
           --listen-client-urls, "http://{{ip}}:2379", --advertise-client-urls, "http://{{host}}:2379",
           --listen-peer-urls, "http://{{ip}}:2380", --initial-advertise-peer-urls, "http://{{host}}:2380"]
  version: [etcd, --version]
client: [python3, client.py, "{{reads}}"]
ready_check: true
workloads: {register: linearizable, list-append: strict-serializable}
