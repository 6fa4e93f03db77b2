# A web server with every key of `commands`. With the mode `forgetful`, a restart loses its sales.
version: 1
name: till
nodes: 1
options: {port: 8080, mode: [plain, forgetful]}
node:
  processes:
    server: [python3, -BS, "{{folder}}/server.py", "{{host}}", "{{data}}/sales", "{{mode}}"]
commands:
  setup: test "$ADDRESS" = "$N1_ADDRESS" && curl -fsS "$URL" -o logged-in
  write: test -e logged-in && curl -fsS -X POST "$URL/$MARK"
  read: [sh, -c, 'curl -fsS "$URL"']
  test: curl -fsS "$URL"
  footprint: {read: 1}
  ignore: [audit_*]
  atomic: true
