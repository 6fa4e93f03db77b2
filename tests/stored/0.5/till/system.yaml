# A web server that loses its sales at a restart, and accepts that as a known symptom.
version: 1
name: till
nodes: 1
options: {port: 8080, mode: [forgetful, plain]}
node:
  processes:
    server: [python3, -BS, "{{folder}}/server.py", "{{host}}", "{{data}}/sales", "{{mode}}"]
commands:
  write: curl -fsS -X POST "$URL/$MARK"
  read: curl -fsS "$URL"
  check: curl -fsS "$URL" | sort | uniq -d
known:
  - {round: "kill *", symptom: lost write, reason: The sales are also on paper}
