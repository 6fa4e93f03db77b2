version: 1
name: every-application-key
system: {folder: ../shop, port: 8080}
time_limit: 5m
faults:
  random:
    kinds: [kill, partition, shutdown, rollout]
    targets: [one]
    dependencies: true
    rounds: true
    outage: 20s
    overtime: true
    only: ["kill *", "long *", "shutdown *", "rollout *"]
    skip: [kill db]
expect: {served: 95%, drain: true, lossless: true, restarts: [liveness, memory], every_node: true}
