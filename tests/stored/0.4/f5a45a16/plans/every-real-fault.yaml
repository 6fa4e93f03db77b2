version: 1
nodes: 3
time_limit: 60s
faults:
  events:
    - {at: 1s, for: 1s, fault: request, shape: lose-reply, target: n1, to: clients, share: 20%, silent: true}
    - {at: 3s, for: 1s, fault: request, shape: status, status: 429, target: n1, method: POST, path: /v1/*}
    - {at: 5s, for: 1s, fault: request, shape: delay, delay: 100ms, reply: true, target: n1, to: n2}
    - {at: 7s, for: 1s, fault: request, shape: repeat, calls: 2, target: n1}
    - {at: 9s, for: 1s, fault: request, shape: hold, target: leader, to: peers}
    - {at: 11s, for: 1s, fault: dns, shape: fail, target: n1, names: [db, "*.example.com"]}
    - {at: 13s, for: 1s, fault: dns, shape: not-found, target: n1, names: db}
    - {at: 15s, for: 1s, fault: dns, shape: timeout, target: n1, share: 50%}
    - {at: 17s, for: 1s, fault: dns, shape: delay, delay: 100ms, target: n1, calls: 3}
    - {at: 19s, for: 1s, fault: disk, shape: error, target: n1, files: "*.log", share: 5%}
    - {at: 21s, for: 1s, fault: disk, shape: read-error, target: n1, calls: 1}
    - {at: 23s, for: 1s, fault: disk, shape: short-write, target: n1}
    - {at: 25s, for: 1s, fault: disk, shape: sync-error, target: n1, files: "*.log"}
    - {at: 27s, for: 1s, fault: disk, shape: slow, delay: 50ms, target: n1, share: 50%}
    - {at: 30s, when: file-call, call: rename, file: CURRENT, for: 100ms, fault: disk, shape: full, calls: 1, target: that-node}
    - {at: 35s, when: file-call, call: read, for: 100ms, fault: pause, target: that-node}
    - {at: 40s, when: net-call, node: n1, peer: clients, begins: "HTTP*", for: 1s, fault: kill, target: that-node}
    - {at: 45s, when: net-call, unsynced: true, file: "*.log", for: 1s, fault: power, target: that-node}
