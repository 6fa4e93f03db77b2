# The scripts' terms are far apart, so that an election which the node starts in between changes nothing.
version: 1
title: "Lab: Raft elects a leader"
optional: true
steps:
  - title: Vote
    points: 3
    script:
      - name: Two candidates
        peers: [n2, n3]
        do:
          - never: {dest: n3, term: 100, vote_granted: true}
            else: A node must not vote for two candidates in one term.
          - &first
            send: &vote {src: n2, dest: n1, type: request_vote, term: 100, last_log_index: 0, last_log_term: 0}
            reply: &granted {type: request_vote_ok, term: 100, vote_granted: true}
            else: A node must adopt a higher term, and vote for the first candidate that asks.
          - &second {send: {<<: *vote, src: n3}, reply: {type: request_vote_ok, vote_granted: false}}
          - {<<: *first, else: A candidate that asks again must get the vote again.}
          - &follow
            send: &heartbeat {src: n2, dest: n1, type: append_entries, term: 100, prev_log_index: 0, prev_log_term: 0,
                              entries: [], leader_commit: 0}
            reply: {type: append_entries_ok, term: 100, success: true}
            else: A node must accept the heartbeat of the current leader.
          - *second
          - send: {<<: *vote, src: n3, term: 200}
            reply: {<<: *granted, term: 200}
            else: A node has a new vote in each term.
      - name: Requests of an old term
        peers: [n2, n3]
        do:
          - *follow
          - send: {<<: *vote, src: n3, term: 50}
            reply: {term: {$above: 99}, vote_granted: false}
            else: A node must refuse a candidate of a lower term, and reply with its own term.
          - send: {<<: *heartbeat, src: n3, term: 50}
            reply: {term: {$above: 99}, success: false}
            else: A node must refuse a leader of a lower term, and reply with its own term.
    hints:
      - When may a node forget whom it voted for?
      - Compare the terms first, in one function that all handlers call. Only a higher term clears the vote.

  - title: Campaign and lead
    points: 4
    script:
      - name: A leader falls silent
        peers: [n2, n3]
        do:
          - {<<: *follow, for: 1200ms, else: A follower must not start an election while heartbeats arrive.}
          - wait: 250ms
          - {<<: *follow, else: The election timeout must be at least 500 ms.}
          - expect: {type: request_vote, term: 101, last_log_index: 0, last_log_term: 0, msg_id: $id}
            else: A follower that hears no leader must start an election in the next term.
          - send: {<<: *vote, term: 101}
            reply: {vote_granted: false}
            else: A candidate has voted for itself, and must refuse its rivals.
          - send: {<<: *heartbeat, term: 101}
            reply: {success: true}
            else: A candidate must follow the leader of its own term.
      - name: Two votes of five
        peers: [n2, n3, n4, n5]
        do:
          - never: {type: append_entries}
            else: A candidate needs the votes of three different nodes out of five.
          - answer: {dest: {$any: [n4, n5]}, type: request_vote, term: $t}
            with: {type: request_vote_ok, term: $t, vote_granted: false}
          - expect: {dest: n2, type: request_vote, term: $term, msg_id: $to_n2}
          - expect: {dest: n3, type: request_vote, term: $term, msg_id: $to_n3}
            else: A candidate must ask all other nodes at once.
          - &duplicate {send: {<<: *granted, src: n2, dest: n1, term: $term, in_reply_to: $to_n2}}
          - *duplicate
          - answer: {dest: n4, type: request_vote, term: {$is: $t, $above: $term}}
            with: {<<: *granted, term: $t}
          - expect: {type: request_vote, term: {$above: $term}}
            else: A candidate without a majority must start another election.
          - never: {type: append_entries}
            else: A vote of an earlier term must not count in this election.
          - send: {<<: *granted, src: n3, dest: n1, term: $term, in_reply_to: $to_n3}
          - wait: 400ms
      - name: Win, and lose again
        peers: [n2, n3]
        do:
          - {answer: {dest: n2, type: request_vote, term: $t}, with: {<<: *granted, term: $t}}
          - {answer: {dest: n2, type: append_entries, term: $t}, with: {type: append_entries_ok, term: $t, success: true}}
          - expect: {type: append_entries, term: $term, prev_log_index: $i, prev_log_term: $p, leader_commit: 0, msg_id: $id}
            else: A candidate with two votes of three must lead, and send heartbeats.
          - expect: {dest: n3, type: append_entries, term: $term}
            count: 12
            else: A leader must stay in its term and keep sending heartbeats, also to a node that does not answer.
          - never: {type: append_entries, term: 100}
            else: A leader that adopts a higher term must become a follower.
          - {answer: {type: append_entries}, with: {type: append_entries_ok, term: 100, success: false}}
          - expect: {type: request_vote, term: {$above: 100}}
            else: A leader must step down when a reply has a higher term. Its election timeout then runs again.
    hints:
      - A reply can arrive twice, or after the next election has begun. Which replies may count?
      - Keep the voters of this term in a set. Apply rule 2 to replies too.

  - title: Replace a leader that is cut off
    points: 2
    needs_previous: true
    script:
      - name: Five of your nodes
        nodes: [n1, n2, n3, n4, n5]
        do:
          - after: {type: append_entries, term: $t, src: $leader}
            never: {type: append_entries, term: $t, src: {$not: $leader}}
            else: A term must not have two leaders.
          - packets: {loss: 10, duplicate: 30, jitter: 30ms}
          - expect: {type: append_entries, src: $first, term: $first_term}
            within: 15s
            else: The nodes must elect a leader.
          - partition: [$first]
          - expect: {type: append_entries, src: {$is: $second, $not: $first}, term: {$is: $second_term, $above: $first_term}}
            within: 15s
            else: Four nodes of five must elect a new leader.
          - partition: [$first, $second]
          - expect: {type: append_entries, src: {$not: {$any: [$first, $second]}}, term: {$above: $second_term}}
            within: 15s
            else: Three nodes of five must elect a new leader.
          - partition: []
          - expect: {src: $first, term: {$above: $second_term}}
            else: The first leader must learn the new term after the partition.
    hints:
      - If two candidates split the votes, what keeps them from doing so again?

  - title: Elect one leader in each term under random faults
    needs_previous: true
    search: {plan: search.yaml, varied_steps: 20000}
    hints:
      - Read the steps from the last one back. Which message is older than its receiver believes?
