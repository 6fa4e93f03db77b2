# n1 and n2 commit while n3 is cut off. n2 forgets those messages in a power loss, and then forms a majority with n3.
# Source: Jepsen, NATS 2.12.1, https://jepsen.io/analyses/nats-2.12.1
# Version: nats-server 2.9, from Debian 12
# Shows: diverged
# Cure: sync_interval: always, which needs version 2.10
version: 1
name: nats-one-power-loss
system: nats
time_limit: 30s
load: {rate: 40}
faults:
  events:
    - {at: 1s, for: 12s, fault: partition, shape: isolate-one, target: n3}
    - {at: 11s, for: 3s, fault: power, target: n2}
    - {at: 12s, for: 16s, fault: pause, target: n1}
