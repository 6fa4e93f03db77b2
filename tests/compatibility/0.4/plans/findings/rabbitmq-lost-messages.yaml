# Both sides of a partition confirm messages for a mirrored queue, and one side later discards its own.
# Source: Jepsen, RabbitMQ, https://aphyr.com/posts/315-jepsen-rabbitmq
# Version: rabbitmq-server 3.10, from Debian 12
# Shows: lost
# Cure: --set queues=quorum
version: 1
name: rabbitmq-lost-messages
system: {folder: rabbitmq, queues: classic, partitions: autoheal}
time_limit: 26s
# Each side drains its own copy, so it takes several queues for one to be left with messages.
workload: {name: queue, keys: 8}
faults:
  events:
    - {at: 2s, for: 20s, fault: partition, shape: isolate-one, target: n2}
