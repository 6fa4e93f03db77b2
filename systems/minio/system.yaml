# Four MinIO servers with one drive each. MinIO promises to read what was written, but see findings/minio-not-found.
version: 1
name: minio
nodes: 4
lists: {drives: {each: "http://{{host}}:9000{{data}}/drive", between: " "}}
needs: {minio: micromamba install -c conda-forge minio-server, python3: apt-get install python3}
node:
  environment: {MINIO_ROOT_USER: ordeal, MINIO_ROOT_PASSWORD: only-for-tests, MINIO_UPDATE: "off", MINIO_BROWSER: "off",
                MINIO_CALLHOME_ENABLE: "off", MINIO_CI_CD: "1", HOME: "{{data}}", MINIO_VOLUMES: "{{drives}}"}
  before_first_start: [{run: [mkdir, -p, "{{data}}/drive"]}]
  processes:
    minio: [minio, server, --address, "{{ip}}:9000"]
  version: [minio, --version]
client: {like: s3, user: ordeal, password: only-for-tests, module: drives.py}
ready_check: true
workloads: {register: linearizable}
plan:
  workload: {name: register, mix: {read: 4, write: 3, delete: 1}}
  load: {concurrency: 8, rate: 30}
  client: {operation_timeout: 3s}
  expect: {recovery: 150s}  # The lock of an object outlives a lost unlock for a minute or more.
