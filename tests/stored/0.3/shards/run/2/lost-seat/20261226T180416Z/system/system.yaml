version: 1
name: flights
nodes: 1
independent_nodes: true
options: {durable: ["yes", "no"]}
needs: {python3: apt-get install python3}
node:
  processes:
    server: [python3, "{{folder}}/server.py", "{{ip}}", "{{data}}", "{{durable}}"]
client: [python3, client.py]
workloads:
  register: linearizable
  seats:
    generate: [python3, seats.py]
    check: [python3, check_seats.py]
faults:
  read-only:
    inject: [touch, "{{data}}/read-only"]
    verify: [python3, is_read_only.py, "{{ip}}"]
    heal: [rm, -f, "{{data}}/read-only"]
