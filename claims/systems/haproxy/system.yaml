# HAProxy on n1, in front of four small servers. Each server has one worker.
version: 1
name: haproxy
nodes: 5
options:
  balance: roundrobin         # HAProxy's keyword, such as random(2) or hdr(session)
  hash_type: [consistent, map-based]
  observe: ["no", layer7]     # With layer7, three errors in a row take a server out until it passes its health checks.
  cells: ["1", "2"]           # With 2, even tenants use n2 and n3, and odd tenants use n4 and n5.
  work_ms: 0                  # of a request
  slowdown: 1                 # n2 needs this many times as long
  weight: 1                   # of the other servers; that of n2 is 1
  poisoners: 0                # The first of eight tenants send requests that break a server for a second.
lists:
  servers: {each: "{{host}}", role: server}
needs: {haproxy: apt-get install haproxy, /usr/bin/python3: apt-get install python3}
node:
  version: [haproxy, -v]
roles:
  balancer:
    nodes: [n1]
    processes:
      haproxy: [sh, "{{folder}}/start.sh", "{{data}}/haproxy.cfg", "{{ip}}", "{{servers}}", "{{balance}}", "{{hash_type}}",
                "{{observe}}", "{{cells}}", "{{weight}}"]
  server:
    passive: true
    processes:
      server: [/usr/bin/python3, -S, "{{folder}}/server.py", "{{name}}", "{{ip}}", "{{data}}", "{{work_ms}}", "{{slowdown}}"]
client: [/usr/bin/python3, -S, client.py, "{{shared}}"]
workloads:
  requests:
    generate: [/usr/bin/python3, -S, workload.py, generate, "{{poisoners}}"]
    check: [/usr/bin/python3, -S, workload.py, check]
faults:
  # The new version passes its health checks, and answers every request with an error.
  bad-release:
    inject: [touch, "{{data}}/bad-release"]
    verify: [test, -e, "{{data}}/bad-release"]
    heal: [rm, -f, "{{data}}/bad-release"]
plan:
  workload: {name: requests}
  time_limit: 20s
  load: {concurrency: 4, rate: 60}
  client: {operation_timeout: 2s}
  faults: {random: {kinds: [kill, pause], targets: [one], role: server}}
