# A MongoDB replica set, whose defaults are linearizable. `--set w=1` loses acknowledged writes at a failover, and
# `--set reads=secondary` reads stale values.
version: 1
name: mongodb
options:
  w: [majority, "1"]
  reads: [linearizable, majority, local, secondary]
  journal: ["true", "false"]
  election_ms: 2000
lists: {hosts: {each: "{{host}}:27017", between: ","}}
needs:
  mongod: micromamba create -y -n mongodb -c conda-forge mongodb pymongo && micromamba activate mongodb
  python3 -c "from pymongo import timeout": micromamba install -y -c conda-forge "pymongo>=4.2"
node:
  processes:
    mongod: [mongod, --replSet, rs, --dbpath, "{{data}}", --bind_ip, "{{ip}}", --nounixsocket, --wiredTigerCacheSizeGB, "0.25",
             --oplogSize, "64", --setParameter, diagnosticDataCollectionEnabled=false]
  after_first_start:
    - {run: [python3, "{{folder}}/admin.py", initiate, "{{ip}}", "{{hosts}}", "{{election_ms}}"], nodes: first}
  version: [mongod, --version]
client: {like: mongodb, settings: {w: "{{w}}", reads: "{{reads}}", journal: "{{journal}}"}}
ready_check: true
workloads: {register: linearizable, set: linearizable, list-append: snapshot-isolation}
members:
  list: [python3, admin.py, list, "{{host}}"]
  add: [python3, admin.py, add, "{{host}}", "{{member_host}}:27017"]
  remove: [python3, admin.py, remove, "{{host}}", "{{member_host}}:27017"]
  start_before_add: true
faults:
  step-down:
    target: leader
    inject: [python3, admin.py, step-down, "{{ip}}"]
    verify: [python3, admin.py, is-secondary, "{{ip}}"]
    permanent: true
