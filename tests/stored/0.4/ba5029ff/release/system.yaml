version: 1
name: release
manifests: now.yaml
entry: [web]
options: {port: 8080}
