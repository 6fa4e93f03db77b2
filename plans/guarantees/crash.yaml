# Pauses and kills nodes, and then cuts the power of all of them. It works with any `--protocol`, and with `--workload
# lock`.
version: 1
name: crash
nodes: 5
time_limit: 10s
workload: {name: register, keys: 2, mix: {read: 1, write: 1}}
load: {concurrency: 5, rate: 60}
client: {operation_timeout: 500ms, sticky: false}
faults:
  events:
    - {at: 1s, for: 2s, fault: pause, target: minority}
    - {at: 3500ms, for: 1s, fault: kill, target: minority}
    - {at: 6s, for: 200ms, fault: power, target: all}
sim: {delay: [1ms, 20ms]}   # slow enough for a read to overtake replication
