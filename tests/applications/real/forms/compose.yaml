# A service with the usual defences against races. DB is postgres or mariadb, and BROKEN leaves the defences out.
services:
  postgres:
    profiles: [postgres]
    image: real.local/postgres:15
    command: [postgres, -c, deadlock_timeout=100ms]
    environment: {POSTGRES_USER: forms, POSTGRES_PASSWORD: damson-3141, POSTGRES_DB: forms}
  mariadb:
    profiles: [mariadb]
    image: real.local/mariadb:10.11
    command: --innodb-buffer-pool-size=64M
    environment: {MYSQL_ROOT_PASSWORD: quince-2718, MYSQL_DATABASE: forms, MYSQL_USER: forms, MYSQL_PASSWORD: damson-3141}
  web:
    image: real.local/base
    command: [python3, /forms.py]
    volumes: ["./forms.py:/forms.py:ro"]
    ports: ["8080:8080"]
    environment: {DB: "${DB}", BROKEN: "${BROKEN}"}
