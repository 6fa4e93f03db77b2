version: 1
title: "Lab: a CRDT counter"
optional: true
steps:
  - title: Count up and down
    points: 2
    script:
      - name: No faults
        nodes: [n1, n2, n3]
        do:
          - &add
            send: {src: c1, dest: n1, type: add, delta: 5}
            reply: {type: add_ok}
            else: A node must acknowledge an addition without waiting for other nodes.
          - &sum
            send: {src: c1, dest: n2, type: read}
            reply: {type: read_ok, value: 5}
            retry: {type: read_ok}
            else: Every node must count each addition once.
          - &subtract {<<: *add, send: {src: c1, dest: n1, type: add, delta: -7}}
          - {<<: *sum, reply: {value: -2}, else: A negative addition must reach the other nodes too.}
    hints:
      - Of two copies of a number that only grows, which is the newer? What if it can also shrink?
      - Keep two totals for each node, one of its positive additions and one of its negative ones.

  - title: Merge after a partition
    points: 4
    script:
      - name: Both sides add
        nodes: [n1, n2, n3]
        do:
          - partition: [n1]
          - *add
          - {<<: *add, send: {src: c1, dest: n2, type: add, delta: 5}}
          - wait: 1s
          - send: {src: c1, dest: n1, type: read}
            reply: {value: 5}
            else: A node that is cut off must count exactly its own additions.
          - packets: {duplicate: 100}
          - partition: []
          - {<<: *sum, reply: {value: 10}, else: The additions of both sides must count once after the partition.}
      - name: An old state meets a new one
        nodes: [n1, n2, n3]
        do:
          - *add
          - {<<: *sum, send: {src: c1, dest: n3, type: read}}
          - partition: [n3]
          - *subtract
          - {<<: *sum, reply: {value: -2}}
          # With this delay, the states of n2 and n3 cross on their way.
          - packets: {delay: 500ms}
          - partition: [n1]
          - send: {src: c2, dest: n2, type: read}
            reply: {value: -2}
            for: 1s
            else: An old state from n3 must not make n2 forget an addition.
          - <<: *sum
            send: {src: c1, dest: n3, type: read}
            reply: {value: -2}
            else: n2 must pass on the addition that it learned from n1.
    hints:
      - Does your merge give the same result if a message arrives twice, or after a newer one?
      - Send the totals of all nodes on a timer. Keep the larger value of each.

  - title: Survive random faults
    points: 4
    needs_previous: true
    search: {plan: search.yaml, real_time: faults.yaml}
    hints:
      - If the last message after an addition is lost, does another follow?
