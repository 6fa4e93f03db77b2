# Every setting of sharded. The data directory cannot be created, so a node that accepts them all reports that and exits.
id: n1
cluster: kept
data: /dev/null/kept
listen: 127.0.0.1:8000
peer-listen: 127.0.0.1:8001
peer:
  - n1=127.0.0.1:8001/127.0.0.1:8000
  - n2=127.0.0.2:8001/127.0.0.2:8000
protocol: sharded
commit: two-phase
shards: n1,n2
vote-timeout: 500ms
retry-every: 100ms
