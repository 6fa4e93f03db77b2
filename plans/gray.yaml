# A series of gray failures, in which every health check passes while clients suffer. The fault-free periods between
# them give the report its baseline latency.
version: 1
name: gray
nodes: 3
time_limit: 50s
load: {concurrency: 12, rate: 200}
faults:
  events:
    - {at: 6s, for: 5s, fault: gray, shape: slow-peers, target: leader}
    - {at: 17s, for: 5s, fault: gray, shape: slow-sync, target: all}
    - {at: 28s, for: 5s, fault: gray, shape: flaky-requests, target: follower}
    - {at: 39s, for: 5s, fault: gray, shape: one-way-loss, target: leader}
