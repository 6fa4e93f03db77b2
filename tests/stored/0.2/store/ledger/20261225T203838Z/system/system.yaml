# A small correct store that uses every key and every word of system.yaml. n1 holds all data.
version: 1
name: ledger
nodes: 2
options:
  numbers: [plain, text]  # With `text` the client answers "12" for 12.
  greeting: hi            # Any value is allowed.
lists:
  members: {each: "{{name}}={{host}}", between: ";"}
  ids: {each: "{{id}}"}
needs:
  python3: apt-get install python3
  /bin/sh: apt-get install dash
  test -n {{greeting}}: set a greeting
client: [python3, -S, client.py, "{{numbers}}"]
workloads:
  register: linearizable
  list-append: strict-serializable
  rw-register: serializable
  long-fork: snapshot-isolation
  bank: ""
  set: ""
  counter: ""
  queue: ""
  unique-ids: ""
  causal-register: ""
  causal-session: ""
  crdt-register: ""
  crdt-set: ""
  crdt-map: ""
  crdt-counter: ""
  lock: ""
node:
  user: root
  image: python:3-slim
  stop: USR2
  environment: {LEDGER_GREETING: "{{greeting}} from {{name}}"}
  files:
    "{{data}}/words.txt": |
      name {{name}}
      id {{id}}
      host {{host}}
      ip {{ip}}
      first {{first}}
      members {{members}}
      ids {{ids}}
      braces {kept}
  before_first_start:
    - {run: [echo, before, all]}
    - {run: [echo, before, first], nodes: first}
    - {run: [echo, before, others], nodes: others}
  processes:
    server: [python3, -S, "{{folder}}/server.py", "{{ip}}"]
    greeter: [sh, -c, 'echo "$LEDGER_GREETING"; exec tail -f /dev/null']
  after_first_start:
    - {run: [echo, after, all], nodes: all}
  version: [echo, ledger 1.0]
  logs: ["{{data}}/words.txt"]
