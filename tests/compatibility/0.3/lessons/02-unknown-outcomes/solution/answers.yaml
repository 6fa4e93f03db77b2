prediction: invalid
connection_refused: fail
timed_out: info
connection_reset: info
not_leader: fail
leadership_lost: info
