version: 1
name: servers
chart:
  path: chart
  set: {server: "{{server}}", mode: "{{mode}}", replicas: "{{replicas}}", preStop: "{{pre_stop}}", mistake: "{{mistake}}"}
entry: [web]
options: {port: 8080, path: /, timeout: 5s, server: nginx, mode: good, replicas: 2, pre_stop: sleep, mistake: none}
