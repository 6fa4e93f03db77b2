# docs/guides/included-clients.md explains `client`. Change `node` to start your own servers.
version: 1
name: starter
nodes: 1
needs: {mongod: micromamba install -c conda-forge mongodb, python3 -c "from pymongo import timeout": micromamba install -c conda-forge pymongo}
node:
  processes:
    mongod: [mongod, --replSet, rs, --dbpath, "{{data}}", --bind_ip, "{{ip}}", --nounixsocket, --oplogSize, "64"]
  after_first_start:  # Transactions and linearizable reads need a replica set.
    - run: [python3, -c, "import pymongo, sys; pymongo.MongoClient(sys.argv[1], directConnection=True).admin.command(
                          'replSetInitiate', {'_id': 'rs', 'members': [{'_id': 0, 'host': sys.argv[1]}]})", "{{host}}"]
client: {like: mongodb, port: 27017}
workloads: {register: linearizable, set: linearizable, list-append: snapshot-isolation}
plan:
  time_limit: 30s
  client: {operation_timeout: 3s}
  faults: {random: {kinds: [kill, pause], targets: [one]}}
  expect: {recovery: 30s}
