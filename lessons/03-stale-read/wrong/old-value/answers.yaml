prediction: no
stale_read: "{{run.index}}"
missed_value: "{{run.result}}"
stale_node: "{{run.node}}"
new_leader: "{{run.leader}}"
