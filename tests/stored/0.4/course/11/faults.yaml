# The last step runs the lab's own copy of this plan, with your program as `bin`.
version: 1
name: broadcast
nodes: 5
time_limit: 5s
load: {concurrency: 5, rate: 40}
maelstrom: {bin: ./node, workload: broadcast, latency: 5ms, final_wait: 3s, availability: total, strict: true}
faults:
  events:
    - {at: 0s, for: 5s, fault: packets, shape: duplicate, target: all}
    - {at: 0s, for: 5s, fault: packets, shape: reorder, target: all}
    - {at: 0s, for: 3s, fault: packets, shape: loss, target: all}
    - {at: 1s, for: 1s, fault: partition, shape: one-way, target: one}
    - {at: 3s, for: 2s, fault: partition, shape: halves, target: minority}
