# What 0.4 added for real nodes: file calls, damaged files, and faults towards a dependency or the clients.
version: 1
name: every-real-fault
nodes: 5
time_limit: 2m
faults:
  random: {kinds: [partition, pause], overlap: 2}
  events:
    - {at: 1s, for: 1s, fault: disk, shape: flip-bit, target: n2, files: "*.sst", bits: 1, lasting: true}
    - {at: 3s, for: 1s, fault: disk, shape: truncate, target: follower, files: ["*.log", "MANIFEST-*"], bytes: 100}
    - {at: 5s, for: 1s, fault: disk, shape: restore, target: one}
    - {at: 7s, for: 1s, fault: disk, shape: delete, target: one, files: "*.log"}
    - {at: 9s, for: 1s, fault: partition, shape: isolate-one, target: leader, reject: true}
    - {at: 11s, for: 1s, fault: partition, target: n2, to: n1}
    - {at: 13s, for: 1s, fault: partition, target: n2, to: "n1:8001", reject: true}
    - {at: 15s, for: 1s, fault: partition, target: all, to: "db.invalid:5432"}
    - {at: 17s, for: 1s, fault: partition, target: all, to: "[2001:db8::5]:6379"}
    - {at: 19s, for: 1s, fault: packets, shape: delay, delay: 200ms, target: majority, to: 192.0.2.0/24}
    - {at: 21s, for: 1s, fault: packets, shape: loss, target: n2, to: clients}
    - {when: file-call, at: 30s, within: 5s, skip: true, call: write, file: "#.log", follows: itself, for: 100ms, fault: kill, target: that-node}
    - {when: file-call, at: 40s, call: sync, file: ".", follows: "rename CURRENT", for: 100ms, fault: power, target: all}
    - {when: file-call, at: 40s, call: create, file: "*.dbtmp", follows: start, node: "n1,n3", count: 2, after: 10ms, for: 100ms, fault: kill, target: that-node}
    - {when: file-call, at: 40s, call: rename, for: 100ms, fault: pause, target: that-node}
    - {when: file-call, at: 40s, call: resize, for: 100ms, fault: kill, target: that-node}
    - {when: file-call, at: 40s, call: unlink, for: 100ms, fault: kill, target: that-node}
    - {when: file-call, at: 40s, call: mkdir, for: 100ms, fault: kill, target: that-node}
expect: {faults: 1}
