x-wiki: &wiki
  image: real.local/mediawiki:1.39
  volumes: ["images:/var/lib/mediawiki/images", "config:/etc/mediawiki"]
services:
  database:
    image: real.local/mariadb:10.11
    restart: always
    environment: {MYSQL_DATABASE: my_wiki, MYSQL_USER: wikiuser, MYSQL_PASSWORD: example, MYSQL_ROOT_PASSWORD: example-root}
    volumes: ["db:/var/lib/mysql"]
    healthcheck: {test: [CMD, mariadb-admin, ping, -h, 127.0.0.1, -uwikiuser, -pexample], interval: 5s, retries: 30}
  install:  # stands for the web installer, which a fresh volume needs
    <<: *wiki
    command:
      - sh
      - -ec
      - |
        php maintenance/install.php --confpath /etc/mediawiki --dbserver database --dbname my_wiki --dbuser wikiuser --dbpass example --server http://localhost:8080 --scriptpath "" --pass example-admin-4711 Wiki Admin
        echo '$$wgJobRunRate = 0; $$wgRateLimits = []; $$wgPingback = false;' >> /etc/mediawiki/LocalSettings.php
    depends_on: {database: {condition: service_healthy}}
  mediawiki:
    <<: *wiki
    restart: always
    ports: ["8080:80"]
    depends_on: {install: {condition: service_completed_successfully}}
  jobrunner:
    <<: *wiki
    restart: always
    user: www-data
    stop_signal: SIGTERM
    command: [php, maintenance/runJobs.php, --wait]
    depends_on: {install: {condition: service_completed_successfully}}
volumes: {db: {}, images: {}, config: {}}
