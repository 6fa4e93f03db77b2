# Garage with three replicas and all syncs on. An acknowledged write must stay, but see findings/garage-power-loss.
version: 1
name: garage
options: {engine: [lmdb, sqlite], fsync: ["true", "false"]}
lists: {hosts: {each: "{{host}}", between: ","}}
needs: {garage: micromamba install -c conda-forge garage, python3: apt-get install python3}
node:
  files:
    # It has no sections, so that admin.py can add a key at its end.
    "{{data}}/garage.toml": |
      metadata_dir = "{{data}}/meta"
      data_dir = "{{data}}/data"
      db_engine = "{{engine}}"
      metadata_fsync = {{fsync}}
      data_fsync = {{fsync}}
      replication_factor = 3
      rpc_bind_addr = "{{ip}}:3901"
      rpc_public_addr = "{{host}}:3901"
      rpc_secret = "1111111111111111111111111111111111111111111111111111111111111111"
      s3_api = { s3_region = "test", api_bind_addr = "{{ip}}:3900" }
      admin = { api_bind_addr = "{{ip}}:3903", admin_token = "test" }
  environment: {RUST_LOG: "garage=info,garage_api_common=warn,garage_api_admin=warn", NO_COLOR: "1"}
  processes:
    garage: [garage, -c, "{{data}}/garage.toml", server]
  after_first_start:
    - {run: [python3, "{{folder}}/admin.py", "{{host}}", "{{hosts}}", "{{data}}/garage.toml"]}
  version: [garage, --version]
client:
  like: s3
  port: 3900
  database: test
  module: layout.py
  # Garage keeps an object of up to 3,072 bytes in its metadata, and a larger one in a block.
  settings: {region: test, object_bytes: 4000}
ready_check: true
workloads:
  set: {model: set-full, check: [python3, read_after_write.py]}
  crdt-register: crdt-register
plan:
  expect: {recovery: 45s}  # Garage waits 30 s between its attempts to reach a peer that it has lost.
search: {options: {engine: [lmdb, sqlite]}}
