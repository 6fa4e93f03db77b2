# An etcd cluster of three members. With `--set reads=serializable`, any member answers reads locally, so they can be stale.
version: 1
name: etcd
options:
  reads: [linearizable, serializable]
  compaction: ["on", "off"]             # in the workload `revisions`
  progress: [periodic, requested]       # when its watches report their progress
  server: etcd
  install: apt-get install etcd-server  # shown if `server` is missing
  new_server: etcd                      # after the fault `upgrade`
  snapshot_count: 0                     # entries between two snapshots; 0 is etcd's default
  state: [new, existing]                # of a node that joins
lists:
  members: {each: "{{name}}=http://{{host}}:2380", between: ","}
  hosts: {each: "{{host}}", between: ","}
needs: {"{{server}}": "{{install}}", "{{new_server}}": apt-get install etcd-server, python3: apt-get install python3}
node:
  processes:
    etcd: ["{{server}}", --name, "{{name}}", --data-dir, "{{data}}/etcd",
           --initial-cluster, "{{members}}", --initial-cluster-state, "{{state}}", --snapshot-count, "{{snapshot_count}}",
           --listen-client-urls, "http://{{ip}}:2379", --advertise-client-urls, "http://{{host}}:2379",
           --listen-peer-urls, "http://{{ip}}:2380", --initial-advertise-peer-urls, "http://{{host}}:2380"]
  version: ["{{server}}", --version]
client: {like: etcd, settings: {reads: "{{reads}}", compaction: "{{compaction}}", progress: "{{progress}}"}}
ready_check: true
workloads: {register: linearizable, list-append: strict-serializable, revisions: revisions, leases: leases}
search: {options: {snapshot_count: [300]}}
members:
  list: [python3, admin.py, list, "{{host}}"]
  add: [python3, admin.py, add, "{{member_host}}", "{{host}}", once]
  remove: [python3, admin.py, remove, "{{member_host}}", "{{host}}", once]
  join_options: {state: existing}
faults:
  # A member that is removed while it runs exits, so it is stopped first. etcd refuses a second new member
  # until the first has started.
  replace:
    target: one
    inject:
      - {node: stop}
      - {run: [python3, admin.py, remove, "{{host}}", "{{hosts}}"]}
      - {node: wipe}
    verify: [python3, admin.py, is-out, "{{host}}", "{{hosts}}"]
    heal:
      - {run: [python3, admin.py, add, "{{host}}", "{{hosts}}"]}
      - {node: start, set: {state: existing}}
  upgrade:
    inject:
      - {node: stop}
      - {node: start, set: {server: "{{new_server}}"}}
    verify: [python3, admin.py, runs, "{{host}}", "{{new_server}}"]
    permanent: true
