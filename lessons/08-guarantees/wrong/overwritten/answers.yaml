prediction_lock: yes
prediction_crdt: no
late_write: "{{lock.overlapping}}"
raft: register
crdt: causal
