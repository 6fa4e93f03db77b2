services:
  mongo:
    image: documents.local/mongo:8
    restart: always
    environment: {MONGO_INITDB_ROOT_USERNAME: admin, MONGO_INITDB_ROOT_PASSWORD: quince-2718}
    volumes: ["mongo:/data/db"]
  parse:
    image: documents.local/parse-server:9
    restart: always
    ports: ["1337:1337"]
    environment:
      PARSE_SERVER_APPLICATION_ID: app
      PARSE_SERVER_MASTER_KEY: example-master
      PARSE_SERVER_DATABASE_URI: mongodb://admin:quince-2718@mongo/app?authSource=admin${OPTIONS:-}
      PARSE_SERVER_ALLOW_CLIENT_CLASS_CREATION: "true"
    depends_on: [mongo]
volumes: {mongo: {}}
