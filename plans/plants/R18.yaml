# Reproduces R18: snapshots omit the session table.
#
# Each round has four steps.
#
# 1. A follower is isolated until the others have compacted the entries that it needs.
# 2. Another follower is paused after it forwards requests to the leader. They commit, but the clients get no reply and
#    wait for attempt_timeout.
# 3. The partition heals, and the first follower installs a snapshot. It has the effects of those requests, but with the
#    bug not their sessions.
# 4. The clients retry with the same session and sequence number. Only the restored node applies the requests again, so
#    an overwritten value comes back.
#
# Clients that read at the restored node see that value. In every second round the leader is killed, and everyone sees
# it if the restored node is elected. Keys are retired early, so the value usually survives until the final reads. Many
# clients write without a rate limit, so that each pause catches many requests in flight.
version: 1
name: R18
time_limit: 30s
workload:
  name: register
  keys: 16
  operations_per_key: 150
  concurrency_per_key: 4
  mix: {read: 2, write: 8}
load: {concurrency: 60, rate: 0}
client: {operation_timeout: 8s, attempt_timeout: 2500ms, retry: true, sticky: true}
faults:
  events:
    - {at: 2s, for: 4s, fault: partition, shape: isolate-one, target: follower}
    - {at: 5s, for: 3s, fault: pause, target: follower}
    - {at: 10s, for: 4s, fault: partition, shape: isolate-one, target: follower}
    - {at: 13s, for: 3s, fault: pause, target: follower}
    - {at: 15s, for: 2s, fault: kill, target: leader}
    - {at: 18s, for: 4s, fault: partition, shape: isolate-one, target: follower}
    - {at: 21s, for: 3s, fault: pause, target: follower}
    - {at: 26s, for: 4s, fault: partition, shape: isolate-one, target: follower}
node:
  on-follower: forward
  snapshot-every: 200
  snapshot-keep: 20
  election-timeout: 500ms
  heartbeat: 50ms
plants: [R18]
expect: {operations: 1000, faults: 4}
