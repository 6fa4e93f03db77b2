name: shop
services:
  db:
    image: shop.local/postgres:15
    volumes: ["db:/var/lib/postgresql/data"]
    healthcheck: {test: [CMD, pg_isready, -h, 127.0.0.1, -U, postgres], interval: 3s, retries: 40}
    restart: unless-stopped
  queue:
    image: shop.local/redis:7
    command: [redis-server, --appendonly, "yes", --appendfsync, always, --protected-mode, "no", --dir, /data]
    volumes: ["queue:/data"]
    restart: unless-stopped
  web:
    image: shop.local/shop:1
    command: [python3, /app/web.py]
    deploy: {replicas: 2}
    ports: ["8080"]
    healthcheck: {test: [CMD, wget, -q, -O, /dev/null, "http://localhost:8080/live"], interval: 3s}
    depends_on: {db: {condition: service_healthy}, queue: {condition: service_started}}
    restart: unless-stopped
  worker:
    image: shop.local/shop:1
    command: [python3, /app/worker.py]
    environment: {MODE: "${MODE:-lossy}"}
    depends_on: {db: {condition: service_healthy}, queue: {condition: service_started}}
    restart: unless-stopped
volumes: {db: {}, queue: {}}
