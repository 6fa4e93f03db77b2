client: ["python3","-BS","client.py"]
name: "notebook"
node:
  processes:
    server: ["python3","-BS","{{folder}}/server.py","{{host}}","{{data}}","{{mode}}","{{host}}","{{id}}"]
nodes: "1"
options:
  mode: ["in-place","plain","forgetful"]
version: "1"
vm:
  memory: "1GiB"
  paths: ["/etc/debian_version"]
workloads: ["set"]
