version: 1
title: "Lab: a retried request takes effect once"
optional: true
steps:
  - title: Recognise a request
    points: 3
    script:
      - name: The reply was lost
        peers: [n2, n3]
        do:
          - &elect
            - {answer: {type: request_vote, term: $t}, with: {type: request_vote_ok, term: $t, vote_granted: true}}
            - {expect: {type: append_entries}, else: A node that gets every vote must lead.}
          - &acknowledge
            {answer: {type: append_entries, term: $t}, with: {type: append_entries_ok, term: $t, success: true}}
          - &first
            send: &one {src: c1, dest: n1, type: write, key: 1, value: 1, msg_id: 501}
            reply: {type: write_ok}
            retry: {code: 11}
            else: A leader must acknowledge a write, each time that it is asked.
          - &second {<<: *first, send: &two {src: c2, dest: n1, type: write, key: 1, value: 2, msg_id: 501}}
          - &read
            send: &get {src: c3, dest: n1, type: read, key: 1}
            reply: {value: 2}
            retry: {code: 11}
            else: Two clients can use the same msg_id, and both of their writes must take effect.
          - *first
          - &once {<<: *read, else: "c1 repeated its write, which must not take effect again."}
          - &cas
            send: {src: c1, dest: n1, type: cas, key: 1, from: 2, to: 3, msg_id: 502}
            reply: {type: cas_ok}
            else: A new msg_id is a new request.
          - {<<: *cas, else: A repeated request must get the result of its first copy.}
          - send: *one
          - wait: 400ms
          - {<<: *read, reply: {value: 3}, else: A late copy of an older request must not take effect again.}
      - name: Both copies are in the log
        peers: [n2, n3]
        do:
          - [*elect, *acknowledge, {<<: *first, send: {<<: *one, src: c4, key: 2}}]
          - answer: {type: append_entries}
          - [{send: *one}, {send: *two}, {send: *one}, {wait: 100ms}]
          - [*acknowledge, {wait: 1s}]
          - {<<: *read, else: "The second copy came before the first was applied, and must not take effect either."}
    hints:
      - At which moment do all nodes agree on whether a request is new?
      - Put the client and its msg_id into the entry. When you apply it, look at that client's last request and result.

  - title: Recognise it at another leader
    points: 3
    needs_previous: true
    script:
      - name: The leader restarts
        peers: [n2, n3]
        do:
          # If both peers had the entries, a leader could commit them without its own copy.
          - [*elect, *acknowledge, {answer: {dest: n3, type: append_entries}}, *first, *second]
          - restart: [n1]
          - [*elect, *first]
          - {<<: *read, else: A restarted node must still know which requests were applied.}
      - name: The leader is cut off
        nodes: [n1, n2, n3]
        do:
          - {expect: {type: append_entries, src: $old, term: $term}, count: 4, within: 15s}
          - {<<: *first, send: {<<: *one, dest: $old}}
          - {<<: *first, send: {<<: *two, dest: $old}}
          - partition: [$old]
          - {expect: {type: append_entries, src: $new, term: {$above: $term}}, count: 4, within: 15s}
          - {<<: *first, send: {<<: *one, dest: $new}}
          - {<<: *read, send: {<<: *get, dest: $new}, else: The next leader applied a retried request again.}
    hints:
      - Does a follower learn which requests were applied?
      - The table of clients is part of the state machine. Only applying an entry may change it.

  - title: Stay linearizable while clients retry
    points: 4
    needs_previous: true
    seconds: 600
    search: {plan: search.yaml, varied_steps: 100000, real_time: faults.yaml}
    hints:
      - Find the operation that is sent again. What did its first copy do?
