# Gitea's rootless image with PostgreSQL.
services:
  server:
    image: real.local/gitea:rootless
    environment: {GITEA__database__DB_TYPE: postgres, GITEA__database__HOST: "db:5432", GITEA__database__NAME: gitea,
                  GITEA__database__USER: gitea, GITEA__database__PASSWD: gitea}
    restart: always
    volumes: ["data:/var/lib/gitea", "config:/etc/gitea"]
    ports: ["3000:3000"]
    depends_on: [db]
  db:
    image: real.local/postgres:15
    restart: always
    environment: {POSTGRES_USER: gitea, POSTGRES_PASSWORD: gitea, POSTGRES_DB: gitea}
    volumes: ["postgres:/var/lib/postgresql/data"]
volumes: {data: {}, config: {}, postgres: {}}
