# All nodes lose power at once, and JetStream loses messages that it had acknowledged.
# Source: Jepsen, NATS 2.12.1, https://jepsen.io/analyses/nats-2.12.1
# Version: nats-server 2.9, from Debian 12
# Shows: lost
# Cure: sync_interval: always, which needs version 2.10
version: 1
name: nats-power-loss
system: nats
time_limit: 12s
faults:
  events:
    - {at: 4s, for: 1s, fault: power, target: all}
