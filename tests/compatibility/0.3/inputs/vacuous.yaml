version: 1
name: vacuous
nodes: 3
time_limit: 1s
load: {concurrency: 2, rate: 40}
client: {operation_timeout: 50ms}
faults:
  events:
    - {at: 0s, for: 1s, fault: pause, target: all}
    - {when: snapshot-started, for: 100ms, fault: kill, target: that-node}
expect: {operations: 50}
