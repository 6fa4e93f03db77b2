# Brings out R18: the table of client sessions is left out of snapshots.
#
# Each round: (1) a follower is cut off until the others have compacted their logs beyond it. (2) Another follower is paused with
# requests of its clients passed on to the leader: they are committed, but nobody tells the clients, which wait for attempt_timeout.
# (3) The cut heals: the first follower is restored from a snapshot that holds the effects of those requests, and with the bug
# not the sessions that sent them. (4) The clients try again elsewhere, with the same session and sequence. Every node but the
# restored one knows that it has done that already; the restored one does it again, and a value that was overwritten
# seconds ago comes back: for whoever reads there, and for all when, in every second round, the leader is killed and the
# restored node is elected. Keys are retired soon: on most of them nobody writes any more when the value comes back, so that it is
# still there for the final reads. Mostly writes from many clients without a rate: each pause catches as many of
# them under way as it can.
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
