services:
  db:
    image: real.local/mariadb:10.11
    command: --innodb-buffer-pool-size=64M --character-set-server=utf8mb4
    environment: {MYSQL_ROOT_PASSWORD: quince-2718, MYSQL_DATABASE: redmine, MYSQL_USER: redmine, MYSQL_PASSWORD: damson-3141}
    healthcheck: {test: [CMD, mariadb-admin, ping, -h, 127.0.0.1, -uredmine, -pdamson-3141], interval: 5s, retries: 30}
  redmine:
    image: real.local/redmine:5
    restart: always
    ports: ["3000:3000"]
    environment: {REDMINE_DB_MYSQL: db, REDMINE_DB_PASSWORD: damson-3141}
    depends_on: {db: {condition: service_healthy}}
