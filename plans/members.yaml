# Leadership transfers and membership changes under load, as when an operator replaces machines.
version: 1
name: members
time_limit: 12s
workload: {name: register, keys: 8}
load: {concurrency: 10, rate: 200}
client: {operation_timeout: 1s, attempt_timeout: 400ms}
faults:
  events:
    - {at: 1s, for: 500ms, fault: transfer, target: follower}
    - {at: 2s, for: 2s, fault: members, shape: remove, target: leader}
    - {at: 5s, for: 2s, fault: members, shape: demote, target: minority}
    - {at: 8s, for: 500ms, fault: transfer, target: follower}
    - {at: 9s, for: 2s, fault: members, shape: remove, target: follower}
expect: {operations: 200, faults: 5}
