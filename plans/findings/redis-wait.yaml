# Although each write waits for a majority with WAIT, a failover makes a register non-linearizable.
# Source: Jepsen, Redis redux, https://aphyr.com/posts/307-jepsen-redis-redux
# Version: redis-server and redis-sentinel 7.0, from Debian 12
# Shows: non-linearizable
# Cure: none known
version: 1
name: redis-wait
system: {folder: redis, wait: 1}
time_limit: 16s
workload: {name: register, mix: {read: 5, write: 3, cas: 2}}
load: {concurrency: 9, rate: 100}
client: {operation_timeout: 1s}
faults:
  events:
    - {at: 2s, for: 8s, fault: partition, shape: isolate-one, target: leader}
expect: {recovery: 30s}
