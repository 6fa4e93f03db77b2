prediction: invalid
connection_refused: fail
timed_out: fail
connection_reset: info
not_leader: fail
leadership_lost: info
