# A RabbitMQ cluster with quorum queues. With `--set queues=classic`, queues are mirrored, and lose messages in a partition.
version: 1
name: rabbitmq
options:
  queues: [quorum, classic]                       # RabbitMQ 4 no longer mirrors classic queues.
  partitions: [pause_minority, autoheal, ignore]  # cluster_partition_handling
  bin: /usr/lib/rabbitmq/bin
lists: {peers: {each: "cluster_formation.classic_config.nodes.{{id}} = rabbit@{{host}}", between: "\n"}}
start_timeout: 180s
needs:
  "{{bin}}/rabbitmq-server": apt-get install rabbitmq-server
  /usr/bin/python3 -c "import amqp": apt-get install python3-amqp
node:
  user: nobody
  environment:
    HOME: "{{data}}"
    RABBITMQ_NODENAME: "rabbit@{{host}}"
    RABBITMQ_USE_LONGNAME: "true"
    RABBITMQ_CONFIG_FILE: "{{data}}/rabbitmq.conf"
    RABBITMQ_MNESIA_BASE: "{{data}}/db"
    RABBITMQ_LOG_BASE: "{{data}}/log"
    RABBITMQ_LOGS: "-"
    RABBITMQ_ENABLED_PLUGINS_FILE: "{{data}}/plugins"
    # One scheduler that does not spin, so that three nodes fit on a small machine.
    RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: "+S 1 +sbwt none +sbwtdcpu none +sbwtdio none"
  files:
    "{{data}}/.erlang.cookie": {text: test-cookie, mode: "0400"}
    "{{data}}/plugins": "[].\n"
    "{{data}}/rabbitmq.conf": |
      loopback_users = none
      net_ticktime = 8
      cluster_partition_handling = {{partitions}}
      cluster_formation.peer_discovery_backend = classic_config
      {{peers}}
  before_first_start:
    # Nodes that look for their peers at the same time wait for each other for half a minute.
    - {nodes: others, run: [bash, -c, ': < "/dev/tcp/{{first}}/5672"']}
  processes:
    rabbitmq: ["{{bin}}/rabbitmq-server"]
  after_first_start:
    - nodes: first
      run: >-
        [ {{queues}} = quorum ] || { bash -c ': < "/dev/tcp/$0/5672"' {{ip}} &&
        {{bin}}/rabbitmqctl set_policy mirror '.*' '{"ha-mode":"all","ha-sync-mode":"automatic"}'; }
  # `rabbitmqctl version` would leave an epmd running on this machine.
  version: [sh, -c, 'basename "$(dirname "$(readlink -f "$0")")"/../plugins/rabbit-[0-9]*', "{{bin}}/rabbitmq-server"]
client: [/usr/bin/python3, client.py, "{{queues}}"]
ready_check: true
workloads: {queue: emptied-queue, mutex: lock-overlap}
plan:
  workload: {name: queue}
  time_limit: 40s
  load: {concurrency: 6, rate: 60}
  client: {operation_timeout: 2s}
  faults:
    events:
      - {at: 3s, for: 15s, fault: partition, shape: isolate-one, target: one}
  expect: {recovery: 60s}
