# Every setting of service. The data directory cannot be created, so a node that accepts them all reports that and exits.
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
protocol: service
seed: 7
workers: 4
service-time: 5ms,n1=10ms
service-law: fixed
drop-expired: true
calls: n2>n1
call-timeout: 1s,n2=100ms
cache-ttl: n2=1s
single-flight: true
