# Without fencing, do the lock servers stop the late write? yes or no
prediction_lock:

# Is the CRDT store linearizable during a partition? yes or no
prediction_crdt:

# The value that was written after its writer's lock had expired, such as 0-7
late_write:

# The strongest model that each history satisfies: register, sequential or causal
raft:
crdt:
