version: 1
name: ledger
system: {folder: ., numbers: text, greeting: hello}
time_limit: 2s
seed: 7
workload: {name: register, keys: 2}
load: {concurrency: 2, rate: 40}
client: {operation_timeout: 5s}
faults:
  events:
    - {at: 200ms, for: 300ms, fault: shutdown, target: follower}
expect: {operations: 10, faults: 1}
