prediction_lock: yes
prediction_crdt: no
late_write: "{{lock.argument}}"
raft: causal
crdt: causal
