prediction_lock: no
prediction_crdt: no
late_write: "{{lock.argument}}"
raft: causal
crdt: causal
