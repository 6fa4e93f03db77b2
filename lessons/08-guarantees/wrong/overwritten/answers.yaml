prediction_lock: no
prediction_crdt: no
late_write: "{{lock.overlapping}}"
raft: register
crdt: causal
