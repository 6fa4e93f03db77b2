# Three nodes to play with, by hand:
#
#   docker compose --project-name ordeal --file docker/compose.yaml up --detach
#   curl http://localhost:8001/v1/status
#
# Campaigns need none of this: `ordeal run --env docker` starts nodes of its own. docs/guides/docker.md

x-node: &node
  image: ordeal
  build: {context: .., dockerfile: docker/Dockerfile}
  entrypoint:
    - ordeal-node
    - --cluster=compose
    - --data=/data/store
    - --listen=0.0.0.0:8000
    - --peer-listen=0.0.0.0:9000
    - --peer=n1=n1:9000/n1:8000
    - --peer=n2=n2:9000/n2:8000
    - --peer=n3=n3:9000/n3:8000
  cap_drop: [ALL]
  volumes: [/data]

services:
  n1: {<<: *node, command: [--id=n1], ports: ["127.0.0.1:8001:8000"]}
  n2: {<<: *node, command: [--id=n2], ports: ["127.0.0.1:8002:8000"]}
  n3: {<<: *node, command: [--id=n3], ports: ["127.0.0.1:8003:8000"]}
