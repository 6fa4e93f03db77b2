version: 1
name: requests
system: {folder: ../systems/http, success: 50%}
nodes: 2
time_limit: 2s
load: {concurrency: 2, rate: 15}
faults:
  events:
    - {at: 500ms, for: 700ms, fault: kill, target: n1}
expect: {operations: 1}
