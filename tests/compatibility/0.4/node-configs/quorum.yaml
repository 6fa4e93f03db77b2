# Every setting of quorum. The data directory cannot be created, so a node that accepts them all reports that and exits.
id: n1
cluster: kept
data: /dev/null/kept
listen: 127.0.0.1:8000
peer-listen: 127.0.0.1:8001
peer:
  - n1=127.0.0.1:8001/127.0.0.1:8000
  - n2=127.0.0.2:8001/127.0.0.2:8000
  - n3=127.0.0.3:8001/127.0.0.3:8000
protocol: quorum
read-quorum: 2
write-quorum: 2
stamps: ask
commit-wait: 0ms
retry-every: 100ms
