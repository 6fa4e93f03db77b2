#!/bin/bash
# As the official image behaves: writes the database's settings, migrates it, and runs the server.
set -e
mkdir -p /etc/redmine/default
echo "production: {adapter: mysql2, database: redmine, host: $REDMINE_DB_MYSQL, username: redmine, password: $REDMINE_DB_PASSWORD, encoding: utf8mb4}" \
  > /etc/redmine/default/database.yml
SCHEMA=/dev/null bundle exec rake db:migrate > /dev/null
exec "$@"
