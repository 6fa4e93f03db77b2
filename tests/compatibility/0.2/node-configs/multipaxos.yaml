# Every setting of multipaxos. The data directory cannot be created, so a node that accepts them all reports that and exits.
id: n1
cluster: kept
data: /dev/null/kept
listen: 127.0.0.1:8000
peer-listen: 127.0.0.1:8001
peer:
  - n1=127.0.0.1:8001/127.0.0.1:8000
  - n2=127.0.0.2:8001/127.0.0.2:8000
voter: [n1, n2]
join: false
protocol: multipaxos
plant: [P2]
read-mode: lease
snapshot-every: 500
snapshot-keep: 100
snapshot-chunk-bytes: 65536
append-bytes-max: 65536
election-timeout: 800ms
heartbeat: 80ms
clock-drift-max: 50ms
window: 64
accept-quorum: 2
duel: false
open-bytes-max: 1048576
