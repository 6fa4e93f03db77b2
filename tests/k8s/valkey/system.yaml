version: 1
name: valkey
client: [python3, client.py]
workloads: [set]
