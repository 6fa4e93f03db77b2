version: 1
title: "Lab: Raft survives restarts"
optional: true
steps:
  - title: Remember the term and the vote
    points: 3
    script:
      - name: A voter restarts
        peers: [n2, n3, n4, n5]
        do:
          - send: &append {src: n2, dest: n1, type: append_entries, term: 100, prev_log_index: 0, prev_log_term: 0,
                           entries: [], leader_commit: 0}
            reply: {success: true}
          - restart: [n1]
          - send: {<<: *append, src: n3, term: 50}
            reply: {success: false, term: {$above: 99}}
            else: A node must remember its term after a restart.
          # The node learns term 300 from a candidate that it refuses, so that only the vote changes afterwards.
          - {send: {<<: *append, term: 200, entries: [{term: 200, op: null}]}, reply: {success: true}}
          - send: &vote {src: n5, dest: n1, type: request_vote, term: 300, last_log_index: 0, last_log_term: 0}
            reply: {vote_granted: false}
          - {send: &worthy {<<: *vote, src: n2, last_log_index: 1, last_log_term: 200}, reply: {vote_granted: true}}
          - restart: [n1]
          - never: {dest: n3, vote_granted: true}
            else: A node must remember its vote after a restart. n1 voted for both n2 and n3 in term 300, so both could lead.
          - {send: {<<: *worthy, src: n3}, reply: {vote_granted: false}}
          - {send: {<<: *worthy, src: n4, term: 400}, reply: {vote_granted: true}, else: A restarted node must vote in a new term.}
      - name: A candidate restarts
        peers: [n2, n3]
        do:
          - expect: {type: request_vote, term: $term}
          - restart: [n1]
          - send: {<<: *vote, src: n2, term: $term}
            reply: {vote_granted: false}
            else: A candidate must remember that it voted for itself.
    hints:
      - In which places do the term and the vote change? Which message leaves next?
      - Every message goes through one function. Save there, if anything has changed.

  - title: Remember the log
    points: 3
    script:
      - name: A follower restarts
        peers: [n2, n3, n4, n5]
        do:
          - {send: *append, reply: {success: true}}
          - send: {<<: *append, entries: [{term: 100, op: {type: write, key: 1, value: $seed}}, {term: 100, op: {type: write, key: 1, value: 2}}]}
            reply: {success: true}
          - restart: [n1]
          - send: {<<: *append, term: 200, prev_log_index: 2, prev_log_term: 100, leader_commit: 1}
            reply: {success: true}
            else: A follower must remember the entries that it acknowledged.
          - {send: &third {<<: *append, src: n3, term: 300, prev_log_index: 1, prev_log_term: 100}, reply: {success: true}}
          - {send: {<<: *third, entries: [{term: 300, op: {type: write, key: 1, value: 3}}]}, reply: {success: true}}
          - restart: [n1]
          - send: {<<: *third, term: 400, prev_log_index: 2, prev_log_term: 300}
            reply: {success: true}
            else: A follower must remember that entry 2 was replaced.
          - {send: {<<: *third, src: n4, term: 500, entries: [{term: 500, op: null}]}, reply: {success: true}}
          - &elect
            - {answer: {type: request_vote, term: $t}, with: {type: request_vote_ok, term: $t, vote_granted: true}}
            - {answer: {type: append_entries, term: $t}, with: {type: append_entries_ok, term: $t, success: true}}
            - {expect: {type: request_vote}, else: A node must start as a follower and then campaign.}
            - {expect: {type: append_entries}, else: A node that gets every vote must lead.}
          - &read
            send: {src: c1, dest: n1, type: read, key: 1}
            reply: {type: read_ok, value: $seed}
            retry: {code: 11}
            else: A restarted node must apply the committed entries, and no others. Only the first write was committed.
      - name: A leader restarts
        peers: [n2, n3]
        do:
          - *elect
          - answer: {dest: n3}
          - {send: {src: c1, dest: n1, type: write, key: 1, value: $seed}, reply: {type: write_ok}, retry: {code: 11}}
          - restart: [n1]
          - *elect
          - {<<: *read, else: "A leader counts itself in the majority, so it must save its own entries too."}
    hints:
      - Can the log change while its length stays the same? Does a leader save what it appends?
      - Start with a commit index of 0 and an empty store. The next leader says what is committed.

  - title: Stay linearizable while nodes are killed
    points: 4
    needs_previous: true
    seconds: 600
    search: {plan: search.yaml, varied_steps: 150000, real_time: faults.yaml}
    hints:
      - A crash can come just after any message. Has the sync returned by then?
      - A reply can outlive a restart. Does it fit a request of the next life? Check the term of the reply too.
