# Every setting of crdt. The data directory cannot be created, so a node that accepts them all reports that and exits.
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
protocol: crdt
plant: [C1]
registers: siblings
heartbeat: 80ms
push-interval: 5ms
catch-up: 200ms
clock-ahead-max: 5m
snapshot-keep: 100
snapshot-chunk-bytes: 65536
append-bytes-max: 65536
