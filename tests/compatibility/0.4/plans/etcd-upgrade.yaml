# A rolling upgrade from conda-forge's etcd 3.4.3 to the etcd in PATH.
version: 1
name: etcd-upgrade
system:
  folder: etcd
  server: /opt/etcd-3.4.3/bin/etcd
  install: micromamba create -y -p /opt/etcd-3.4.3 -c conda-forge etcd=3.4.3
time_limit: 35s
workload: {name: register}
load: {concurrency: 9, rate: 100}
client: {operation_timeout: 2s}
faults:
  events:
    - {at: 3s, for: 100ms, fault: upgrade, target: all, rolling: 4s}
