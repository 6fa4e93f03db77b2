version: 1
title: "Lab: Raft takes snapshots"
optional: true
steps:
  - title: Send a snapshot, and survive an old one
    points: 3
    script:
      - name: A follower with an empty log
        peers: [n2, n3]
        do:
          - &votes {answer: {type: request_vote, term: $t}, with: {type: request_vote_ok, term: $t, vote_granted: true}}
          - &acknowledge
            answer: {dest: n2, type: append_entries, term: $t}
            with: &stored {type: append_entries_ok, term: $t, success: true}
          - {answer: {dest: n2, type: install_snapshot, term: $t}, with: {type: install_snapshot_ok, term: $t}}
          - &lead {expect: {type: append_entries}, else: A node that gets every vote must lead.}
          - &write
            send: &one {src: c1, dest: n1, type: write, key: 1, value: 1, msg_id: 501}
            reply: {type: write_ok}
            retry: {code: 11}
            else: A leader must acknowledge a write that a majority has stored.
          - {<<: *write, send: &two {src: c2, dest: n1, type: write, key: 1, value: $seed}}
          - &fill [&other {<<: *write, send: &third {<<: *two, key: 2, value: 2}}, *other, *other, *other, *other, *other]
          - {answer: {dest: n3, type: append_entries, term: $t}, with: {<<: *stored, success: false}}
          - expect: {dest: n3, type: install_snapshot, last_included_index: {$is: $index, $above: 3},
                     last_included_term: $term, data: $data, msg_id: $id}
            else: The leader has applied eight entries, so it must send a snapshot to a follower that has none.
          - {<<: *write, send: {<<: *third, value: 7}}
          - *fill
          - {<<: *write, send: {<<: *third, value: 9}}
          - send: &old {src: n2, dest: n1, type: install_snapshot, term: 100, last_included_index: $index,
                        last_included_term: $term, data: $data}
            reply: {type: install_snapshot_ok, term: 100}
            else: A node must adopt the term of an install_snapshot, and reply.
          - send: {src: n2, dest: n1, type: append_entries, term: 200, prev_log_index: 1, prev_log_term: $term,
                   entries: [], leader_commit: 1}
            reply: {type: append_entries_ok}
            else: A late append_entries can refer to entries that are in the snapshot.
          - {<<: *lead, expect: {type: append_entries, term: {$above: 200}}}
          - &read
            send: &get {src: c3, dest: n1, type: read, key: 2}
            reply: {value: 9}
            retry: {code: 11}
            else: An old snapshot must not replace newer state, or the entries that follow it.
    hints:
      - Which indexes can `prev_log_index` and `last_included_index` have, compared with the start of your log?
      - Keep the index and the term of the last dropped entry. Ignore a snapshot that you have applied already.

  - title: Catch up and restart from a snapshot
    points: 3
    needs_previous: true
    script:
      - name: A follower catches up, and then leads
        nodes: [n1, n2, n3]
        do:
          - {expect: {type: append_entries, src: $first, term: $term, dest: $late}, count: 4, within: 15s}
          - partition: [$late]
          - {<<: *write, send: {<<: *one, dest: $first}}
          - {<<: *write, send: {<<: *two, dest: $first}}
          - [&more {<<: *write, send: {<<: *third, dest: $first}}, *more, *more, *more, *more, *more]
          - partition: []
          - {expect: {type: install_snapshot, dest: $late}, within: 15s, else: A follower that is far behind needs a snapshot.}
          - expect: {type: append_entries_ok, src: $late, dest: $leader, term: $later, success: true}
            count: 4
            within: 15s
            else: After the snapshot, the leader must go on with append_entries.
          - expect: {type: append_entries, src: $leader, term: $later, dest: {$is: $behind, $not: $late}}
          # Only the node that got the snapshot can win the next election.
          - partition: [$behind]
          - {<<: *write, send: {<<: *third, dest: $leader}}
          - partition: [$leader]
          - {expect: {type: append_entries, src: $late}, count: 4, within: 15s, else: The node with the longer log must win.}
          - &kept
            <<: *read
            send: {<<: *get, dest: $late, key: 1}
            reply: {value: $seed}
            else: A snapshot must have the values of all keys.
          - {<<: *write, send: {<<: *one, dest: $late}}
          - {<<: *kept, else: "A snapshot must have the table of clients. A retried request took effect again."}
      - name: A node restarts
        peers: [n2, n3]
        do:
          - [*votes, *acknowledge, *lead, *write, {<<: *write, send: *two}, *fill]
          - restart: [n1]
          - expect: {type: request_vote, last_log_index: {$above: 7}}
            else: After a restart, the entries in the snapshot still count for the length of the log.
          - [*lead, *write]
          - {<<: *kept, send: {<<: *get, key: 1}, else: A node must load its snapshot when it starts.}
    hints:
      - What does a node know after it has applied the entries that a snapshot replaces? All of that belongs in it.
      - Store the snapshot and the rest of the log in one write. Start with the snapshot's index as the commit index.

  - title: Stay linearizable with snapshots
    points: 4
    needs_previous: true
    seconds: 600
    search: {plan: search.yaml, steps: 100000, varied_steps: 150000, real_time: faults.yaml}
    hints:
      - A follower may have acknowledged entries that come after the snapshot. Does it still have them?
