# PostgreSQL under Patroni. With `--set sync=false`, a failover loses acknowledged writes.
version: 1
name: pg
chart: {path: chart, set: {synchronous: "{{sync}}"}}
entry: [pg]
allow: [api-server]
options: {sync: ["true", "false"], port: 5432}
client: [/usr/bin/python3, client.py]
workloads: [set]
