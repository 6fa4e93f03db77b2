# One bit flips in a block file on one node of three. That node becomes the leader, and readers no longer find the messages.
# Source: Jepsen, NATS 2.12.1, https://jepsen.io/analyses/nats-2.12.1
# Version: nats-server 2.9, from Debian 12
# Shows: diverged
# Cure: none known
version: 1
name: nats-bit-flip
system: nats
time_limit: 16s
faults:
  events:
    - {at: 6s, for: 1s, fault: disk, shape: flip-bit, bits: 1, lasting: true, target: n2}
    - {at: 11s, for: 1s, fault: lead, target: n2}
