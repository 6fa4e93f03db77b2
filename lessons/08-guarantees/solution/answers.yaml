prediction_lock: yes
prediction_crdt: no
late_write: "{{lock.argument}}"
raft: register
crdt: causal
