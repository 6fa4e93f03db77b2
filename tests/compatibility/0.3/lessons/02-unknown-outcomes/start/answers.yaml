# What will Ordeal say of correct.jsonl? valid or invalid
prediction:

# The outcome of a write that ends with each error: ok, fail or info
connection_refused:
timed_out:
connection_reset:
not_leader:
leadership_lost:
