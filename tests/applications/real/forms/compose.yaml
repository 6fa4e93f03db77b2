# A service with the usual defences against races. DB is the database's image, and BROKEN leaves the defences out.
services:
  db:
    image: real.local/${DB}
    environment: {POSTGRES_USER: forms, POSTGRES_PASSWORD: damson-3141, POSTGRES_DB: forms,
                  MYSQL_ROOT_PASSWORD: quince-2718, MYSQL_DATABASE: forms, MYSQL_USER: forms, MYSQL_PASSWORD: damson-3141}
  web:
    image: real.local/base
    command: [python3, /forms.py]
    volumes: ["./forms.py:/forms.py:ro"]
    ports: ["8080:8080"]
    environment: {DB: "${DB}", BROKEN: "${BROKEN}"}
