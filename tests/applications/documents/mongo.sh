#!/bin/sh
# As the official image behaves: with MONGO_INITDB_ROOT_USERNAME, it creates that user once, and requires a login.
set -eu
if [ -n "${MONGO_INITDB_ROOT_USERNAME:-}" ]; then
  if [ ! -e /data/db/WiredTiger ]; then
    mongod --fork --logpath /tmp/first.log > /dev/null
    mongosh --quiet admin --eval 'db.createUser({user: process.env.MONGO_INITDB_ROOT_USERNAME,
      pwd: process.env.MONGO_INITDB_ROOT_PASSWORD, roles: ["root"]})'
    mongod --shutdown > /dev/null
  fi
  set -- "$@" --auth
fi
exec "$@" --bind_ip_all
