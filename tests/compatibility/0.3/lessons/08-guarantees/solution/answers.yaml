prediction_lock: no
prediction_crdt: no
late_write: "{{lock.argument}}"
raft: register
crdt: causal
