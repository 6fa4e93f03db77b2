x-desk: &desk
  image: shop.local/shop:1
  volumes: ["./desk.py:/desk.py:ro", "files:/data"]
  environment: {MODE: "${MODE:-}", FILE: "${FILE:-}", OLD_ROWS: "${OLD_ROWS:-}", WORK_SECONDS: "${WORK_SECONDS:-0.15}"}
  restart: always
services:
  db:
    image: shop.local/postgres:15
    environment: {POSTGRES_PASSWORD: quince-4711}
    restart: always
  cache:
    image: shop.local/redis:7
    command: [redis-server, --save, "", --protected-mode, "no"]
    restart: always
  web: {<<: *desk, command: [python3, /desk.py, web], ports: ["8080"]}
  worker: {<<: *desk, command: [python3, /desk.py, worker]}
volumes: {files: {}}
