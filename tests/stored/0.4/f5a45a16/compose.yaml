# After a restart, the worker stays unhealthy and the mailer keeps exiting.
name: kiosk
services:
  web:
    image: shop.local/shop:1
    command: [python3, /app/web.py]
    ports: ["8080"]
    healthcheck: {test: [CMD, wget, -q, -O, /dev/null, "http://localhost:8080/live"], interval: 1s, retries: 40}
    restart: always
  worker:
    image: shop.local/shop:1
    command: [sh, -c, "mkdir /tmp/lock || touch /tmp/sick; while true; do wget -q -O /dev/null http://web:8080/live; sleep 0.3; done"]
    healthcheck: {test: [CMD-SHELL, "test ! -e /tmp/sick"], interval: 1s, retries: 1}
    depends_on: {web: {condition: service_healthy}}
    restart: always
  mailer:
    image: shop.local/shop:1
    command: [sh, -c, "mkdir /tmp/lock && exec sleep 999"]
    restart: always
