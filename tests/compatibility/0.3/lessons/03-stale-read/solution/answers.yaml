prediction: no
stale_read: "{{run.index}}"
missed_value: "{{run.missed}}"
stale_node: "{{run.node}}"
new_leader: "{{run.leader}}"
