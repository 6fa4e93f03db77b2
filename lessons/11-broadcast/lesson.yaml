version: 1
title: "Lab: broadcast"
optional: true
steps:
  - title: Reach every node
    points: 2
    script:
      - name: No faults
        nodes: [n1, n2, n3]
        do:
          - &line
            - send: &topology {src: c1, dest: n1, type: topology, topology: {n1: [n2], n2: [n1, n3], n3: [n2]}}
              reply: {type: topology_ok}
            - {send: {<<: *topology, dest: n2}, reply: {type: topology_ok}}
            - {send: {<<: *topology, dest: n3}, reply: {type: topology_ok}}
          - &broadcast
            send: {src: c1, dest: n1, type: broadcast, message: $seed}
            reply: {type: broadcast_ok}
            else: A node must acknowledge a broadcast without waiting for other nodes.
          - &arrives
            send: {src: c1, dest: n3, type: read}
            reply: {type: read_ok, messages: [$seed]}
            retry: {type: read_ok}
            else: Every node must learn the number, and list it once.
    hints:
      - Who tells n3 about a number that a client gave to n1?
      - Add a type of message for other nodes. Make sure that two nodes do not pass a number back and forth for ever.

  - title: Survive partitions
    points: 4
    script:
      - name: A long partition
        nodes: [n1, n2, n3]
        do:
          - *line
          - partition: [n1]
          - *broadcast
          - wait: 3s
          - send: {src: c1, dest: n3, type: read}
            reply: {type: read_ok, messages: []}
            else: No message from n1 has arrived, so n3 must answer with an empty list.
          - partition: []
          - {<<: *arrives, else: A number must arrive after the partition has healed.}
      - name: The first node is cut off halfway
        nodes: [n1, n2, n3]
        do:
          - *line
          - partition: [n3]
          - *broadcast
          - {<<: *arrives, send: {src: c1, dest: n2, type: read}}
          - partition: [n1]
          - {<<: *arrives, else: n2 must pass on the number that it learned from n1.}
    hints:
      - How does a sender know that its message arrived?
      - Remember which numbers each neighbour has acknowledged. Send it all others on a timer.

  - title: Survive random faults
    points: 4
    needs_previous: true
    search: {plan: search.yaml, real_time: faults.yaml}
    hints:
      - What happens if a message arrives twice? Which numbers does a late acknowledgement confirm?
