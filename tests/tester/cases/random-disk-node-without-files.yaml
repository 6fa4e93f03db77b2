# Random disk faults also pick n2, which has no files.
# expect: valid
version: 1
seed: 1
system: {folder: ../toy, server: front}
nodes: 2
time_limit: 8s
workload: {name: set}
load: {concurrency: 3, rate: 60}
client: {operation_timeout: 1s}
expect: {operations: 5, recovery: 5s}
faults:
  random: {kinds: [disk], shapes: {disk: [slow, full, sync-error]}, targets: [one], gap: [500ms, 1s], duration: [500ms, 1s]}
