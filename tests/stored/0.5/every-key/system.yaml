# Every key of a system that starts its own nodes. shop/ has the keys of an application and of `commands`.
version: 1
name: every-key
nodes: 3
independent_nodes: true
ready_check: true
passive_nodes: [n2]
start_timeout: 1m
private_tmp: false
vm: {paths: [/etc/passwd], memory: 1GiB}
options:
  release: [old, new]
  batch: 1
  timeout: 2s
  token: {secret: true, env: EVERY_KEY_TOKEN, file: token, optional: true}
search:
  options: {batch: [1, 8]}
  known: [partition, lost write]
known:
  - {round: "kill *", symptom: lost write, reason: It keeps its data in memory}
lists:
  fronts: {each: "{{host}}:7000", between: ";", role: front}
needs:
  python3: apt-get install python3
  /bin/sh: apt-get install dash
  test -n {{release}}: set a release
roles:
  front:
    nodes: [n1, n2]
    image: python:3-slim
    processes: {server: [python3, -BS, "{{folder}}/idle.py", "{{ip}}", "{{data}}", "{{batch}}"]}
  spare:
    passive: true
node:
  user: root
  image: python:3-slim
  stop: INT
  stop_timeout: 5s
  environment: {TOKEN: "{{token}}", SHARED: "{{shared}}"}
  files:
    "{{data}}/label": "{{role}} {{name}} {{id}} {{first}} {{fronts}}\n"
    "{{data}}/token": {text: "{{token}}", mode: "0600"}
  before_first_start:
    - {run: [touch, "{{data}}/errors.log"], nodes: all}
    - {run: [echo, others], nodes: others}
  after_first_start:
    - {run: [echo, first], nodes: first, role: front}
  processes:
    helper: [python3, -BS, "{{folder}}/idle.py", "{{release}}"]
  version: [echo, every-key 1.0]
  logs: ["{{data}}/*.log"]
  restart: {helper: [0, 75]}
  forbidden_lines: ["^panic: "]
  data_files: ["lab*"]
client: [python3, -BS, idle.py]
workloads:
  register: linearizable
  set: {model: set-full, check: [python3, -BS, idle.py]}
  visits: {generate: [python3, -BS, idle.py], interactive: true, model: "register:0"}
  stack: {generate: [python3, -BS, idle.py], model: [python3, -BS, idle.py]}
commands:
  check: "true"
faults:
  promote:
    inject: [touch, "{{data}}/promoted"]
    verify: [test, -e, "{{data}}/promoted"]
    permanent: true
    target: all
  replace:
    inject: [{run: [echo, leaves]}, {node: kill}, {node: wipe}]
    heal: [{node: start, set: {release: new}, processes: {helper: [python3, -BS, "{{folder}}/idle.py"]}}]
plan:
  workload: {name: register, keys: 2}
  load: {concurrency: 2, rate: 20}
  client: {operation_timeout: "{{timeout}}"}
  faults: {random: {kinds: [kill, promote], targets: [one]}}
  expect: {recovery: 20s, every_node: false}
