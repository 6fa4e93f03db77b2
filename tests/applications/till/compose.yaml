x-till: &till
  image: shop.local/shop:1
  volumes: ["./till.py:/till.py:ro", "files:/data"]
  environment: {MODE: "${MODE:-}", FIXED: "${FIXED:-}"}
services:
  web: {<<: *till, command: [python3, /till.py], ports: ["8080"]}
  worker: {<<: *till, command: [python3, /till.py, worker], profiles: [jobs], deploy: {replicas: 2}, restart: always}
  cache:
    image: shop.local/redis:7
    command: [redis-server, --save, "", --requirepass, quince-3141, --dir, /data, --appendonly, "${KEEPS:-no}"]
    profiles: [jobs, stores, counters]
volumes: {files: {}}
