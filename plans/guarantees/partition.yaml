# Partitions the nodes in two different ways. It works with any `--protocol`, and with `--workload lock`.
version: 1
name: partition
nodes: 5
time_limit: 10s
workload: {name: register, keys: 2, mix: {read: 1, write: 1}}
load: {concurrency: 5, rate: 60}
client: {operation_timeout: 500ms, sticky: false}
faults:
  events:
    - {at: 1s, for: 3s, fault: partition, shape: halves, target: minority}
    - {at: 5s, for: 3s, fault: partition, shape: majority-ring}
sim: {delay: [1ms, 20ms]}   # slow enough for a read to overtake replication
