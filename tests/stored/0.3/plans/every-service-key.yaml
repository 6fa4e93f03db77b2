# Every setting of the protocol service, every client policy, a skew and standing faults.
version: 1
name: every-service-key
protocol: service
nodes: 3
time_limit: 2s
workload: {name: register, skew: 1.5, mix: {read: 5, write: 3}}
load: {mode: open, concurrency: 4, rate: 100}
client:
  attempts: 3
  backoff: {first: 20ms, most: 2s, jitter: full}
  budget: 10%
  sessions: false
  breaker: {per: node, failures: 5, of: 20, open: 2s}
  open_max: 5
  balance: two
  view: {groups: 32, age: 200ms}
  nodes: "n2,n3"
faults:
  standing:
    - {fault: packets, shape: delay, target: "n2>n1", delay: 1ms}
node:
  workers: 4
  service-time: 5ms,n1=10ms
  service-law: fixed
  drop-expired: true
  calls: n2>n1,n3>n1
  call-timeout: 1s,n2=100ms
  cache-ttl: 0ms
  single-flight: true
expect: {operations: 1, every_node: false}
