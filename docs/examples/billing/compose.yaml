# A usual Django stack, with the default settings of Celery and Redis.
x-django: &django
  build: ./app
  init: true
  restart: unless-stopped
  environment: {SAFE: "${SAFE:-}", DATABASE_PASSWORD: example-7731}
  depends_on:
    migrate: {condition: service_completed_successfully}
    redis: {condition: service_started}
services:
  migrate:
    <<: *django
    restart: "no"
    command: python3 -m django migrate
    depends_on: {postgres: {condition: service_healthy}}
  django:
    <<: *django
    command: gunicorn billing.wsgi --bind 0.0.0.0:5000 --workers 2
  worker:
    <<: *django
    command: python3 -m celery -A billing.celery worker -l INFO --concurrency 2
  postgres:
    image: postgres:15
    restart: unless-stopped
    environment: {POSTGRES_USER: billing, POSTGRES_PASSWORD: example-7731}
    volumes: ["postgres:/var/lib/postgresql/data"]
    healthcheck: {test: pg_isready -h 127.0.0.1 -U billing, interval: 5s, retries: 20}
  redis:
    image: redis:7
    command: redis-server ${SAFE:+--appendonly yes --appendfsync always}
    restart: unless-stopped
    volumes: ["redis:/data"]
  nginx:
    image: nginx:1.22
    restart: unless-stopped
    depends_on: [django]
    ports: ["8080:80"]
    volumes: ["./nginx.conf:/etc/nginx/conf.d/default.conf:ro"]
volumes: {postgres: {}, redis: {}}
