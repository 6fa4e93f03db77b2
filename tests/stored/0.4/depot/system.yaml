# A small correct store with every key of system.yaml that 0.4 added.
# n1 holds all data, n2 forwards to it, and the other nodes serve nothing.
version: 1
name: depot
nodes: 3
independent_nodes: true
ready_check: true
passive_nodes: [n3]
start_timeout: 1m
options:
  release: [old, new]
  batch: 1
  broken: ["no", "yes"]  # With `yes`, the client program gives up at `setup`.
  token: {secret: true, env: DEPOT_TOKEN, optional: true}
search:
  options: {batch: [1, 8]}
  known: [partition, lost write]
lists:
  backs: {each: "{{host}}", role: back}
roles:
  back:
    nodes: [n1]
    processes: {server: [python3, -BS, "{{folder}}/server.py", "{{ip}}", "{{data}}/log"]}
  front:
    nodes: [n2]
    processes: {server: [python3, -BS, "{{folder}}/server.py", "{{ip}}", "", "{{backs}}"]}
  spare:
    processes: {greeter: [sh, -c, 'echo "{{role}} waits"; exec tail -f /dev/null']}
node:
  files: {"{{data}}/label": "{{role}} {{name}}\n"}
  before_first_start:
    - {run: [echo, before, "{{role}}"]}
    - {run: [ls, "{{data}}"], role: spare}
  after_first_start:
    - {run: [echo, after, first, front], role: front, nodes: first}
  processes:
    greeter: [sh, -c, 'echo "{{role}} runs {{release}}"; exec tail -f /dev/null']
    once: [sh, -c, 'test -e "{{data}}/once" && exec tail -f /dev/null; touch "{{data}}/once"; echo leaves; exit 75']
    again: [sh, -c, 'test -e "{{data}}/again" && exec tail -f /dev/null; touch "{{data}}/again"; echo leaves; exit 3']
  restart: {once: [0, 75], again: always}
  forbidden_lines: ["^panic: ", "assertion .* failed"]
  data_files: [log, "lab*"]
client: [python3, -BS, client.py, "{{broken}}"]
workloads:
  increments:
    generate: [python3, -BS, increments.py]
    interactive: true
    model: register
    check: [python3, -BS, check.py]
  visits: {generate: [python3, -BS, visits.py], model: register}
  mutex: lock-overlap
  kafka: kafka-log-drained
faults:
  upgrade:
    inject:
      - {node: stop}
      - {run: [echo, migrates, "{{role}}"]}
      - {node: start, set: {release: new}}
  replace:
    inject:
      - {run: [touch, "{{data}}/wiped"]}
      - {node: kill}
      - {node: wipe}
    heal:
      - {node: start, processes: {greeter: [sh, -c, 'echo "{{role}} is new"; exec tail -f /dev/null']}}
  promote:
    inject: [touch, "{{data}}/promoted"]
    verify: [test, -e, "{{data}}/promoted"]
    permanent: true
