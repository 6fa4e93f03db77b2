# Each member of etcd in turn is stopped, removed from the cluster, wiped, and added again.
version: 1
name: etcd-members
system: etcd
time_limit: 50s
workload: {name: register}
load: {concurrency: 9, rate: 100}
client: {operation_timeout: 2s}
faults:
  events:
    - {at: 5s, for: 2s, fault: replace, target: all, rolling: 6s}
