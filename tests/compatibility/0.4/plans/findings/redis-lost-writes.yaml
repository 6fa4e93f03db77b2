# A master that is cut off keeps taking writes, and discards them when it rejoins.
# Source: Jepsen, Redis, https://aphyr.com/posts/283-jepsen-redis
# Version: redis-server and redis-sentinel 7.0, from Debian 12
# Shows: lost
# Cure: none known
version: 1
name: redis-lost-writes
system: redis
time_limit: 16s
workload: {name: set}
load: {concurrency: 6, rate: 100}
client: {operation_timeout: 1s}
faults:
  events:
    - {at: 2s, for: 8s, fault: partition, shape: isolate-one, target: leader}
expect: {recovery: 30s}
