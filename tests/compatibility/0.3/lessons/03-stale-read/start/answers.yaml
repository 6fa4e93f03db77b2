# Does the old leader acknowledge a write while it is cut off? yes or no
prediction:

# The `index` of the first stale read in run.jsonl, such as 57. Its `invoke` line and its `ok` line both count.
stale_read:

# A value that was acknowledged for the same key before that read began, and is newer than what it returned, such as 3-7
missed_value:

# The node that answered the stale read, such as n2
stale_node:

# The node that led the majority at that moment
new_leader:
