version: 1
system: ..
time_limit: 90s
faults:
  events:
    - {at: 3s, for: 1s, fault: rollout, target: web}
    - {at: 10s, for: 1s, fault: evict, target: web-1}
    - {at: 20s, for: 1s, fault: scale, target: web, replicas: 3}
    - {at: 30s, for: 1s, fault: upgrade, manifests: next.yaml}
    - {at: 40s, for: 1s, fault: evict, target: machine}
    - {at: 50s, for: 1s, fault: kill, target: machine, role: web}
    - {at: 60s, for: 1s, fault: partition, target: zone}
    - {at: 70s, for: 1s, fault: partition, target: web, to: api-server}
expect: {lossless: true, restarts: [liveness, memory]}
