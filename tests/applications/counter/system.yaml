version: 1
name: counter
nodes: 2
options: {port: 8080}
lists:
  database: {each: "{{host}}", role: db}
roles:
  web:
    nodes: [n1]
    processes:
      web: [python3, -B, "{{folder}}/counter.py", "{{database}}"]
  db:
    passive: true
    processes:
      redis: [redis-server, --bind, "{{ip}}", --protected-mode, "no", --dir, "{{data}}"]
commands:
  requests:
    shared: curl -fsS "$URL/shared" -d "$MARK"
    locked: curl -fsS "$URL/locked" -d "$MARK"
    pipelined: curl -fsS "$URL/pipelined" -d "$MARK"
  read: curl -fsS "$URL/rows"
