# The keys for the roles of an external system, and the options of kafka.
version: 1
name: every-role-key
system: {folder: ../../../stored/0.4/depot}
time_limit: 30s
model: kafka-log
workload: {name: kafka, keys: 2, messages_per_key: 32, transactions: 20, subscriptions: 50}
load: {concurrency: 2, rate: 20}
faults:
  random: {kinds: [kill, upgrade], targets: [one, all], role: front}
  events:
    - {at: 1s, for: 1s, fault: pause, target: majority, role: back}
    - {at: 3s, for: 1s, fault: disk, shape: truncate, target: one, role: spare}
