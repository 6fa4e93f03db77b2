# Replace this with your own system. List its further files in kustomization.yaml.
version: 1
name: nightly
entry: [web]
options: {port: 8080, path: /}
