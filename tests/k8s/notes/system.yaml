version: 1
name: notes
manifests: notes.yaml
entry: [notes]
options: {port: 8080}
commands:
  write: wget -qO- "$URL/$MARK"
