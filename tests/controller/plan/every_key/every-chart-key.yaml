version: 1
system: ../../../stored/0.4/ba5029ff/release
time_limit: 30s
faults:
  events:
    - {at: 5s, for: 1s, fault: upgrade, chart: next, values: [next.yaml], set: {image.tag: "2.0"}}
    - {at: 9s, for: 1s, fault: partition, target: one, hosts: [api-server, "db.example.com:5432"]}
expect: {lossless: false}
