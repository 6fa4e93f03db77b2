# One router refuses to start with its damaged file, and the others go on.
# expect: valid
# says: routes on n[23]
# says: the data on n[23], which stopped with damaged files
# says: except for 1 that a disk fault or Ordeal's own restart excuses
version: 1
seed: 1
system: {folder: ../life-cycle}
time_limit: 3s
workload: {name: set}
load: {concurrency: 3, rate: 80}
client: {operation_timeout: 1s}
expect: {operations: 5}
faults: {events: [{at: 1s, for: 200ms, fault: disk, shape: flip-bit, lasting: true, role: router}]}
