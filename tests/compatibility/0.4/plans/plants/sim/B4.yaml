# Reproduces B4 in the simulator: a quorum of a newer round never releases a lock.
#
# In round 0, n4 is isolated and nobody hears n2. So only n2 sees a quorum of prevotes, and locks the block of n3. In
# round 1, n3 and n4 lock the block of n4 with the prevote of n1, which then dies. n2 sees that quorum only after it has
# precommitted nil. Now all three must agree, but with the bug n2 prevotes only for its own block.
version: 1
name: B4
protocol: tendermint
nodes: 4
time_limit: 20s
workload:
  name: script
  operations:
    - {at: 600ms, client: 3, f: write, key: r1, value: "a"}
    - {at: 1400ms, client: 2, f: write, key: r1, value: "b"}
    - {at: 8s, client: 2, f: read, key: r1}
    - {at: 10s, client: 2, f: read, key: r1}
    - {at: 12s, client: 2, f: read, key: r1}
    - {at: 14s, client: 2, f: read, key: r1}
    - {at: 16s, client: 2, f: read, key: r1}
    - {at: 18s, client: 2, f: read, key: r1}
load: {concurrency: 4}
client: {operation_timeout: 1500ms}
faults:
  events:
    - {at: 500ms, for: 1300ms, fault: partition, shape: isolate-one, target: n4}
    - {at: 500ms, for: 6500ms, fault: packets, shape: loss, share: 100%, target: "n2>n1,n2>n3,n2>n4"}
    - {at: 1600ms, for: 5s, fault: packets, shape: loss, share: 100%, target: "n1>n2"}
    - {when: after-sync, node: n1, count: 2, at: 1600ms, for: 18s, fault: kill, target: n1}
    - {when: after-sync, node: n1, count: 2, at: 1600ms, after: 100ms, for: 2s, fault: packets, shape: loss, share: 100%,
       target: "n3>n2,n4>n2"}
node: {round-timeout: 500ms}
sim: {delay: [10ms, 10ms]}
plants: [B4]
expect: {operations: 0, recovery: 5s}
