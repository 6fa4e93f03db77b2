# The scripts never assume at which index a leader puts a request, or how many entries it sends at once.
version: 1
title: "Lab: Raft replicates a log"
optional: true
steps:
  - title: Follow a leader's log
    points: 4
    script:
      - name: Gaps, late messages and conflicts
        peers: [n2, n3, n4, n5]
        do:
          - &two_entries
            send: &append
              {src: n2, dest: n1, type: append_entries, term: 100, prev_log_index: 0, prev_log_term: 0, leader_commit: 0,
               entries: [&a {term: 100, op: {type: write, key: 1, value: 1}}, {term: 100, op: {type: write, key: 2, value: 2}}]}
            reply: {type: append_entries_ok, success: true}
            else: A follower must accept entries after index 0.
          - send: {<<: *append, prev_log_index: 3, prev_log_term: 100, entries: []}
            reply: {success: false}
            else: A follower must refuse a request if it has no entry at prev_log_index.
          - {<<: *two_entries, send: {<<: *append, entries: [*a]}}
          - send: {<<: *append, prev_log_index: 2, prev_log_term: 100, entries: [{term: 100, op: null}]}
            reply: {success: true}
            else: Entry 2 must still be there. A late request that repeats entry 1 must not shorten the log.
          - send: &probe {<<: *append, src: n3, term: 200, prev_log_index: 2, prev_log_term: 200, entries: []}
            reply: {success: false}
            else: A follower must refuse a request if its entry at prev_log_index has another term.
          - &replace
            send: {<<: *probe, prev_log_index: 1, prev_log_term: 100, entries: [{term: 200, op: {type: write, key: 1, value: $seed}}]}
            reply: {success: true}
          - {send: *probe, reply: {success: true}, else: The new leader's entry must replace entry 2.}
          - send: {<<: *probe, src: n2, term: 300, prev_log_index: 3, prev_log_term: 100}
            reply: {success: false}
            else: A conflict at entry 2 must delete entry 3 too.
      - name: Candidates with other logs
        peers: [n2, n3, n4, n5]
        do:
          - *two_entries
          - send: &vote {src: n3, dest: n1, type: request_vote, term: 200, last_log_index: 1, last_log_term: 100}
            reply: {vote_granted: false}
            else: A node must refuse a candidate whose log ends in the same term and is shorter.
          - send: {<<: *vote, src: n4, term: 300, last_log_index: 9, last_log_term: 50}
            reply: {vote_granted: false}
            else: A node must refuse a candidate whose log ends in a lower term, however long it is.
          - send: {<<: *vote, src: n2, term: 400, last_log_index: 2}
            reply: {vote_granted: true}
            else: A node must vote for a candidate with the same log.
          - send: {<<: *vote, src: n5, term: 500, last_log_term: 450}
            reply: {vote_granted: true}
            else: A node must vote for a candidate whose log ends in a higher term, however short it is.
    hints:
      - Requests can overtake each other. Which entries does an old request say nothing about?
      - Go through the entries one by one, and cut the log only where the terms differ. For a vote, compare (term, index).

  - title: Serve clients
    points: 4
    script:
      - name: Write, read and cas
        peers: [n2, n3]
        do:
          - &acknowledge {answer: {type: append_entries, term: $t}, with: &stored {type: append_entries_ok, term: $t, success: true}}
          - &elect
            - &votes {answer: {type: request_vote, term: $t}, with: {type: request_vote_ok, term: $t, vote_granted: true}}
            - {expect: {type: append_entries}, else: A node that gets every vote must lead.}
          - &write
            send: {src: c1, dest: n1, type: write, key: 1, value: $seed}
            reply: {type: write_ok}
            retry: {code: 11}
            else: A leader must acknowledge a write that a majority has stored.
          - expect: {type: append_entries, entries: {$has: {op: {type: write, key: 1, value: $seed}}}}
            else: A leader must send the write to its followers.
          - {expect: {leader_commit: {$above: 0}}, else: A leader must tell its followers what is committed.}
          - {send: {src: c1, dest: n1, type: cas, key: 1, from: 3, to: 4}, reply: {type: error, code: 22}}
          - {send: {src: c1, dest: n1, type: cas, key: 2, from: 3, to: 4}, reply: {type: error, code: 20}}
          - {send: {src: c1, dest: n1, type: cas, key: 1, from: $seed, to: 0}, reply: {type: cas_ok}}
          - {send: &read {src: c2, dest: n1, type: read, key: 1}, reply: {type: read_ok, value: 0}}
      - name: A follower takes over
        peers: [n2, n3, n4, n5]
        do:
          - *two_entries
          - {send: {<<: *probe, prev_log_index: 1, prev_log_term: 100, leader_commit: 2}, reply: {success: true}}
          - *replace
          - {send: {<<: *probe, entries: [{term: 200, op: null}]}, reply: {success: true}}
          - *acknowledge
          - {answer: {dest: n5, type: append_entries, term: $t, prev_log_index: {$above: 0}}, with: {<<: *stored, success: false}}
          - {answer: {dest: n5, type: append_entries, prev_log_index: 0, entries: {$has: *a}}}
          - *elect
          - expect: {type: request_vote, last_log_index: 3, last_log_term: 200}
            else: A candidate must name the last entry of its log.
          - send: {<<: *read, key: 2}
            reply: {type: error, code: 20}
            retry: {code: 11}
            else: The write to key 2 was never committed, so it must not be applied. See rules 2 and 6.
          - {send: *read, reply: {value: $seed}, else: A new leader must apply the entries of earlier leaders.}
          - expect: {dest: n5, prev_log_index: 0, entries: {$has: *a}}
            else: The log of n5 is empty. A leader must go back until it can send the first entry.
      - name: Three of your nodes lose two leaders
        nodes: [n1, n2, n3]
        do:
          - {expect: {type: append_entries, src: $first, term: $first_term}, count: 4, within: 15s}
          - partition: [$first]
          - send: {src: c3, dest: $first, type: write, key: 1, value: 7}
          - expect: {type: append_entries, src: $second, term: {$is: $second_term, $above: $first_term}}
            count: 4
            within: 15s
          - {<<: *write, send: {src: c1, dest: $second, type: write, key: 2, value: $seed}}
          - partition: [$second]
          - {expect: {type: append_entries, src: $third, term: {$above: $second_term}}, count: 4, within: 15s}
          - send: {<<: *read, dest: $third, key: 2}
            reply: {value: $seed}
            retry: {code: 11}
            else: The third leader must repair the log of the first, and serve the write that the second committed.
    hints:
      - What must a leader remember about each follower, and about each client that waits?
      - Keep nextIndex and matchIndex as in Figure 2. Reply to a client when you apply its entry.

  - title: Promise nothing without a majority
    points: 6
    needs_previous: true
    script:
      - name: Two copies of five
        peers: [n2, n3, n4, n5]
        do:
          - [*acknowledge, *elect, *write]
          - answer: {dest: n3}
          - expect: {dest: n3, type: append_entries, term: $term, msg_id: $earlier}
          - answer: {dest: {$not: n2}}
          - never: {dest: c2, type: write_ok}
            else: Only n1 and n2 have this write. A leader must not commit without a majority.
          - send: &second_write {src: c2, dest: n1, type: write, key: 1, value: 7}
          - wait: 500ms
          - never: {dest: c2, type: write_ok}
            else: n3 answered a request from before the write. A reply confirms only the entries of its own request.
          - send: {<<: *stored, src: n3, dest: n1, term: $term, in_reply_to: $earlier}
          - wait: 300ms
      - name: A leader is cut off
        peers: [n2, n3]
        do:
          - [*acknowledge, *elect, *write]
          - partition: [n1]
          - never: {type: read_ok}
            else: A node must not answer a read from its own state alone. The others may have a new leader and a newer value.
          - send: {<<: *read, src: c3}
          - after: {entries: {$has: {op: {value: 7}}}}
            never: {dest: c2, code: 11}
            else: Error 11 says that the write will never take effect, but a later leader might commit the entry that n1 sent.
          - send: *second_write
          - wait: 600ms
          - [{answer: {src: n1}}, {partition: []}]
          - {send: {<<: *append, entries: []}, reply: {success: true}}
          - send: {<<: *read, src: c4}
          - wait: 300ms
      - name: Another entry takes the index
        peers: [n2, n3]
        do:
          - *elect
          - never: {dest: c2, type: write_ok}
            else: This write was never committed. Another leader's entry at its index must not count for it.
          - send: *second_write
          - wait: 200ms
          - {send: {<<: *append, leader_commit: 2}, reply: {success: true}}
          - wait: 300ms
      - name: Figure 8
        peers: [n2, n3, n4, n5]
        do:
          - *two_entries
          - answer: {type: append_entries, term: $t, prev_log_term: {$any: [0, 100]}, entries: {$not: {$has: {term: {$above: 100}}}}}
            with: *stored
          - never: {leader_commit: {$above: 0}}
            else: A leader must not commit entries of an earlier term until a majority has one of its own term.
          - *elect
          - wait: 600ms
      - name: A leader is elected again
        peers: [n2, n3, n4, n5]
        do:
          - *votes
          - {answer: {dest: n2, type: append_entries, term: $t}, with: *stored}
          - &doomed
            - expect: {type: append_entries, term: $first}
            - never: {type: write_ok}
              else: No majority has this write. What a follower had in an earlier term of the leader says nothing about it.
            - send: {src: c1, dest: n1, type: write, key: 1, value: 1}
            - send: {src: c2, dest: n1, type: write, key: 1, value: 2}
            - send: {src: c4, dest: n1, type: write, key: 1, value: 4}
          - wait: 800ms
          - &overrule
            - answer: {dest: n2, type: append_entries}
            - send: {<<: *append, src: n3, entries: [{term: 100, op: null}]}
              reply: {success: true}
          - &again
            - {answer: {dest: n3, type: append_entries, term: $t}, with: *stored}
            - {expect: {type: append_entries, term: {$above: 100}}, else: A node that gets every vote must lead.}
            - send: {src: c3, dest: n1, type: write, key: 1, value: 3}
          - wait: 800ms
      - name: A reply arrives two terms late
        peers: [n2, n3, n4, n5]
        do:
          - *votes
          - {answer: {dest: n2, type: append_entries, term: $t}, with: *stored}
          - answer: &last {dest: n2, type: append_entries, entries: {$has: {op: {value: 5}}}}
          - *doomed
          - send: {src: c5, dest: n1, type: write, key: 1, value: 5}
          # A leader may refuse or hold requests until it has committed an entry of its term.
          - {expect: {<<: *last, msg_id: $old}, within: 2s, or_end: true}
          - *overrule
          - *again
          - wait: 100ms
          - send: {<<: *stored, src: n2, dest: n1, term: $first, in_reply_to: $old}
          - wait: 300ms
      - name: The network repeats a forwarded request
        nodes: [n1, n2, n3]
        do:
          - {expect: {type: append_entries, src: $first, dest: $follower, term: $first_term}, count: 4, within: 15s}
          - send: {src: c1, dest: $follower, type: write, key: 1, value: 1}
          - wait: 500ms
          - {send: {<<: *read, dest: $first}, reply: {value: 1}, retry: {code: 11}, end_if: {code: 20}}
          - {<<: *write, send: {src: c3, dest: $first, type: write, key: 1, value: 2}}
          - repeat: {src: $follower}
          - wait: 400ms
          - send: {<<: *read, dest: $first}
            reply: {value: 2}
            retry: {code: 11}
            else: A forwarded request must take effect only once if the network duplicates it.
      - name: A request is repeated to the next leader
        nodes: [n1, n2, n3]
        do:
          - {expect: {type: append_entries, src: $first, term: $first_term}, count: 4, within: 15s}
          - {<<: *write, send: &repeated {src: c1, dest: $first, type: write, key: 1, value: 1, msg_id: 1000}}
          - {<<: *write, send: {src: c2, dest: $first, type: write, key: 1, value: 2}}
          - send: *repeated
          - wait: 400ms
          # A program that applies it again does not recognise requests at all, which is for lab 16.
          - {send: {<<: *read, src: c3, dest: $first}, reply: {value: 2}, retry: {code: 11}, end_if: {value: 1}}
          - partition: [$first]
          - {expect: {type: append_entries, src: $second, term: {$above: $first_term}}, count: 4, within: 15s}
          - send: {<<: *repeated, dest: $second}
          - wait: 400ms
          - send: {<<: *read, src: c3, dest: $second}
            reply: {value: 2}
            retry: {code: 11}
            else: The first leader ignored a repeated request, and the next one applied it again. Remove duplicates when you apply the log.
    hints:
      - What does a leader know for certain when a reply arrives? What may have changed since it sent the request?
      - Compute matchIndex from the request. Treat a read like a write. Remember each waiting client by index and term.

  - title: Stay linearizable under faults
    points: 6
    needs_previous: true
    seconds: 600
    search: {plan: search.yaml, steps: 60000, varied_steps: 200000, real_time: faults.yaml}
    hints:
      - Does a leader ignore replies to requests of its earlier terms? Does it reset matchIndex when it is elected again?
      - If few requests succeed, send new entries at once, and go back by many entries after a refusal.
