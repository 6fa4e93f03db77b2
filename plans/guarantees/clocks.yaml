# Makes wall clocks jump by 30 s. It works with any `--protocol`, and with `--workload lock`.
version: 1
name: clocks
nodes: 5
time_limit: 10s
workload: {name: register, keys: 2, mix: {read: 1, write: 1}}
load: {concurrency: 5, rate: 60}
client: {operation_timeout: 500ms, sticky: false}
faults:
  events:
    - {at: 1s, for: 3s, fault: clock, shape: jump-forward, target: majority}
    - {at: 5s, for: 3s, fault: clock, shape: jump-back, target: minority}
sim: {delay: [1ms, 20ms]}   # slow enough for a read to overtake replication
