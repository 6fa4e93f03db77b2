# A small replicated store with a workload, a checker and a fault of its own. `ordeal init` copies it.
# Change what is marked CHANGE. The manual explains it in docs/guides/extending.md, and every key in docs/formats/system.md.
version: 1
name: starter
nodes: 3
# CHANGE: the addresses of all nodes, in the form that your database wants.
lists: {members: {each: "{{host}}"}}
# CHANGE: settings for `--set NAME=VALUE`. The first value is the default. With durable=no, a restart loses all data.
options: {durable: ["yes", "no"]}
# CHANGE: the programs that must be installed, and how to install them.
needs: {python3: apt-get install python3}
node:
  processes:
    # CHANGE: the command of your database. It must stay in the foreground, listen on {{ip}}, and keep its files in {{data}}.
    server: [python3, "{{folder}}/server.py", "{{ip}}", "{{data}}", "{{durable}}", "{{host}}", "{{members}}"]
  # CHANGE or remove: log lines that fail the run.
  forbidden_lines: ["^AssertionError"]
# CHANGE: client.py, so that it uses your database's driver.
client: [python3, client.py]
workloads:
  # A built-in workload, and the model that the database guarantees for it. See `ordeal list workloads`.
  register: linearizable
  # CHANGE or remove: a workload of your own. Run it with `--workload seats`.
  seats:
    generate: [python3, seats.py]
    check: [python3, check_seats.py]
  # CHANGE or remove: a workload that sees each client's results, and that a built-in model judges.
  increments: {generate: [python3, increments.py], interactive: true, model: register}
faults:
  # CHANGE or remove: a fault of your own. Inject it with `--nemesis read-only`.
  read-only:
    inject: [touch, "{{data}}/read-only"]
    verify: [python3, is_read_only.py, "{{ip}}"]
    heal: [rm, -f, "{{data}}/read-only"]
  # CHANGE or remove: a fault in steps, which upgrades each node to a server with other options.
  upgrade:
    inject: [{node: stop}, {node: start, set: {durable: "yes"}}]
