version: 1
name: notes
manifests: notes.yaml
entry: [notes]
lossless_replicas: 2  # its rollout is to show lost writes, and not lost requests
options: {port: 8080}
commands:
  write: wget -qO- "$URL/$MARK"
