# Vault with integrated Raft storage. A register is a secret in a KV version 2 engine.
# Standby nodes forward requests to the active one. A long pause of that one can fail a run: see findings/vault-paused-leader.
version: 1
name: vault
options:
  snapshot_threshold: 8192
  trailing_logs: 10000
  unseal_pause: 4  # Seconds until a joining node that is still sealed gets the key again. See findings/vault-two-active-nodes.
  node_id: [synced, unsynced]  # Vault does not sync the id that it draws. See findings/vault-lost-node-id.
  reconcile: 10s   # How often autopilot promotes new nodes.
lists:
  joins: {each: 'retry_join { leader_api_addr = "http://{{host}}:8200" }', between: "\n"}
needs: {vault: micromamba install -c conda-forge vault, python3: apt-get install python3}
start_timeout: 120s
node:
  files:
    # An empty node gets a new id, in the file node-id. With its old one, it would read its own removal in the log, and seal itself.
    "{{data}}/vault.hcl": |
      disable_mlock = true
      api_addr = "http://{{host}}:8200"
      cluster_addr = "http://{{host}}:8201"
      listener "tcp" {
        address = "{{ip}}:8200"
        tls_disable = true
      }
      storage "raft" {
        path = "{{data}}"
        performance_multiplier = 1
        autopilot_reconcile_interval = "{{reconcile}}"
        snapshot_threshold = {{snapshot_threshold}}
        snapshot_interval = "5s"
        trailing_logs = {{trailing_logs}}
        {{joins}}
      }
  before_first_start:
    - {run: '[ {{node_id}} = unsynced ] || { tr -d "\n" < /proc/sys/kernel/random/uuid > node-id && sync node-id .; }'}
  # No check for a newer version, and no D-Bus daemon for a key ring.
  environment: {CHECKPOINT_DISABLE: "1", DBUS_SESSION_BUS_ADDRESS: /dev/null}
  processes:
    vault: [vault, server, "-config={{data}}/vault.hcl"]
    unseal: [python3, "{{folder}}/unseal.py", keep, "{{ip}}", "{{shared}}/keys.json", "{{unseal_pause}}"]
  after_first_start:
    - {run: [python3, "{{folder}}/unseal.py", init, "{{ip}}", "{{shared}}/keys.json"], nodes: first}
  version: [vault, version]
client: [python3, client.py, "{{shared}}/keys.json"]
ready_check: true
# It has no deletes, because a delete keeps or resets a secret's version, so a cas would not notice it.
workloads: {register: linearizable}
search: {options: {snapshot_threshold: [50], trailing_logs: [20]}}
members:
  list: [python3, admin.py, list, "{{shared}}/keys.json", "{{host}}"]
  add: [python3, admin.py, promote, "{{shared}}/keys.json", "{{host}}"]
  remove: [python3, admin.py, remove, "{{shared}}/keys.json", "{{host}}", "{{member_host}}"]
  options: {reconcile: 3s}
  start_before_add: true
