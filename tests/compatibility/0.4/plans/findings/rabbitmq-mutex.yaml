# A queue with one message serves as a lock. In a partition, each side has its own copy of the message.
# Source: Jepsen, RabbitMQ, https://aphyr.com/posts/315-jepsen-rabbitmq
# Version: rabbitmq-server 3.10, from Debian 12
# Shows: overlap
# Cure: none known
version: 1
name: rabbitmq-mutex
system: {folder: rabbitmq, queues: classic, partitions: autoheal}
time_limit: 24s
workload: {name: mutex, keys: 1}
faults:
  events:
    - {at: 2s, for: 20s, fault: partition, shape: isolate-one, target: n2}
expect: {operations: 30}
