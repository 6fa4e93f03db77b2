# How many random runs will find R19? all, most or few
prediction:

# The four events in order, such as: A B C D
story:

# The letter of the event at which the node breaks a rule of Raft
bug:

# The letter of the first event at which the history is no longer linearizable
symptom:
