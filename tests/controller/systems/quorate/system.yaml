# A small Raft store that tests whether the fault `members` finds real mistakes. `--set bug=...` switches one on:
#
#   hasty-removal     A removal need not commit before the next change, so an isolated leader can shrink the
#                     cluster to itself. See RedisLabs/redisraft#17.
#   early-retirement  A node stops campaigning once its own removal is in its log. If the only other member lacks
#                     that entry, nobody can win. See databendlabs/openraft#2123.
#   lingering-leader  A leader whose removal has committed still answers reads from its own state.
version: 1
name: quorate
options:
  bug: [none, hasty-removal, early-retirement, lingering-leader]
  state: [new, joins]
lists: {everybody: {each: "{{host}}"}}
needs: {python3: apt-get install python3}
node:
  processes:
    quorate: [python3, -S, "{{folder}}/server.py", "{{host}}", "{{data}}", "{{everybody}}", "{{state}}", "{{bug}}"]
client: [python3, -S, client.py]
workloads: [register]
members:
  list: [python3, -BS, admin.py, list, "{{host}}"]
  add: [python3, -BS, admin.py, add, "{{host}}", "{{member_host}}"]
  remove: [python3, -BS, admin.py, remove, "{{host}}", "{{member_host}}"]
  min: 1
  # The command `add` asks the new node for its identity.
  start_before_add: true
  join_options: {state: joins}
