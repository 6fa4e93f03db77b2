prediction: invalid
connection_refused: info
timed_out: info
connection_reset: info
not_leader: info
leadership_lost: info
