version: 1
name: flood
nodes: 2
time_limit: 1s
load: {concurrency: 2, rate: 15}
maelstrom: {bin: maelstrom/flood.py, workload: broadcast, topology: line, final_wait: 200ms}
faults:
  events:
    - {at: 200ms, for: 500ms, fault: partition, shape: isolate-one, target: n1}
