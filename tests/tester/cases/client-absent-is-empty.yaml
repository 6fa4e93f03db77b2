# The store is correct, but its client reports an absent key as an empty text.
# expect: refused
# says: absent_is_empty.py.* an unwritten key
# sample: yes
version: 1
seed: 1
system: {folder: ../toy, client: absent_is_empty}
time_limit: 1s
load: {concurrency: 2, rate: 60}
