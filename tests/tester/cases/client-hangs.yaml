# Every client program hangs by its own mistake, while the store is fine.
# expect: vacuous
# says: vacuous: .*client-1, client-2
# sample: yes
version: 1
seed: 1
system: {folder: ../toy, client: hanging_client}
time_limit: 5s
load: {concurrency: 2, rate: 100}
client: {operation_timeout: 500ms}
expect: {operations: 5, recovery: 2s}
