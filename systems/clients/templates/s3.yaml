# docs/guides/included-clients.md explains `client`. Change `node` to start your own servers.
version: 1
name: starter
nodes: 1
options: {password: only-for-tests}  # For a real one, write {secret: true, env: S3_SECRET_KEY}.
needs: {minio: micromamba install -c conda-forge minio-server, python3: apt-get install python3}
node:
  environment: {MINIO_ROOT_USER: ordeal, MINIO_ROOT_PASSWORD: "{{password}}", MINIO_UPDATE: "off", MINIO_BROWSER: "off",
                MINIO_CALLHOME_ENABLE: "off", HOME: "{{data}}"}
  processes:
    minio: [minio, server, --address, "{{ip}}:9000", "{{data}}/drive"]
client: {like: s3, port: 9000, user: ordeal, password: "{{password}}"}
workloads: [register, set]
plan:
  time_limit: 30s
  client: {operation_timeout: 3s}
  faults: {random: {kinds: [kill, pause], targets: [one]}}
  expect: {recovery: 30s}
