# Nodes that are not members often say yes in these scripts, so that a program which counts them fails.
version: 1
title: "Lab: Raft changes its members"
optional: true
steps:
  - title: Add and remove members
    points: 2
    script:
      - name: A leader changes the members
        peers: &peers [n2, n3, n4, n5]
        do:
          - &votes {answer: {type: request_vote, term: $t}, with: {type: request_vote_ok, term: $t, vote_granted: true}}
          - &all_store {answer: {type: append_entries, term: $t}, with: &stored {type: append_entries_ok, term: $t, success: true}}
          - {answer: {dest: n4, type: append_entries, term: $t, prev_log_index: {$above: 0}}, with: {<<: *stored, success: false}}
          - {answer: {dest: n4, type: append_entries, prev_log_index: 0}}
          - &elected {expect: {type: append_entries}, else: A member that gets every vote must lead.}
          - &ready
            expect: {type: append_entries, leader_commit: {$above: 0}}
            else: A new leader must append a null entry, and commit it without waiting for a client. See rule 4.
          - &add_n4
            send: &add {src: c1, dest: n1, type: add_member, node: n4}
            reply: {type: add_member_ok}
            else: A leader must add a node, and reply once a majority of the new members has the entry.
          - expect: {dest: n2, entries: {$has: {op: &four {type: members, members: [n1, n2, n3, n4]}}}}
            else: A change must be an entry that lists the new members in sorted order.
          - expect: {dest: n4, prev_log_index: 0, entries: {$has: {op: null}}}
            else: The log of n4 is empty. A leader must send a new member its log from the first entry.
          - *all_store
          - {send: *add, reply: {code: 22}, else: A leader must refuse to add a member again. See rule 6.}
          - send: &remove {src: c1, dest: n1, type: remove_member, node: n5}
            reply: {code: 22}
            else: A leader must refuse to remove a node that is not a member. See rule 6.
          - &remove_n2
            send: {<<: *remove, node: n2}
            reply: {type: remove_member_ok}
            else: A leader must remove a member, and reply once a majority of the new members has the entry.
          - {<<: *remove_n2, send: {<<: *remove, node: n3}}
          - {send: {<<: *remove, node: n4}, reply: {code: 22}, else: At least two members must remain. See rule 6.}
          - {<<: *add_n4, send: {<<: *add, node: n2}}
          - expect: {dest: n4, entries: {$has: {op: {type: members, members: [n1, n2, n4]}}}}
            else: A change must be an entry that lists the new members in sorted order.
      - name: A spare node joins
        nodes: [n4]
        peers: [n1, n2, n3, n5]
        do:
          - never: {type: request_vote, last_log_index: 0}
            else: At first, only n1, n2 and n3 are members. n4 must not start an election. See rule 8.
          - wait: 1200ms
          - send: &vote {src: n5, dest: n4, type: request_vote, term: 100, last_log_index: 9, last_log_term: 50}
            reply: {vote_granted: true}
            else: A node must vote even if neither it nor the candidate is in its configuration. See rule 10.
          - wait: 1200ms
          - send: &append {src: n5, dest: n4, type: append_entries, term: 100, prev_log_index: 0, prev_log_term: 0,
                           leader_commit: 1, entries: [&null {term: 100, op: null}, &grow {term: 100, op: *four}]}
            reply: {success: true}
            else: A node must accept entries even if neither it nor the leader is in its configuration. See rule 10.
          - {send: {<<: *add, dest: n4, node: n5}, reply: {code: 11}, else: A follower must refuse a change. See rule 5.}
          - expect: {type: request_vote, last_log_index: 2}
            else: n4 is a member as soon as its log says so, committed or not, and must then campaign. See rule 1.
      - name: A cas asks for a change
        peers: *peers
        do:
          - &lead [*votes, *all_store, *elected, *ready]
          - &cas
            send: &toggle {src: c1, dest: n1, type: cas, key: 1, from: 0, to: 3}
            reply: {code: 20}
            else: A leader must serve a cas as before.
          - expect: {entries: {$has: {op: *four}}}
            else: A cas whose `to` is 3 must also add n4, or the search would change no members. See the section Check.
          - wait: 500ms
          - {<<: *cas, send: {<<: *toggle, to: 1}}
          - expect: {entries: {$has: {op: {members: [n1, n3, n4]}}}}
            else: A cas whose `to` is 1 must also remove n2. See the section Check.
    hints:
      - Where does your program use the list of all nodes? What does a leader know about a node that it has just added?
      - Compute the members from the log, in one function. Give a new member a nextIndex, and a matchIndex of 0.

  - title: Count the members that the log names
    points: 2
    needs_previous: true
    script:
      - name: Two copies of four
        peers: *peers
        do:
          - *lead
          - answer: &n3_and_n4 {dest: {$any: [n3, n4]}}
          - never: {type: add_member_ok}
            else: Of the four new members, only n1 and n2 have this entry. A configuration counts for its own entry too. See rules 1 and 3.
          - send: *add
          - wait: 600ms
      - name: A removed node has a copy
        peers: *peers
        do:
          - [*lead, *add_n4]
          - answer: {dest: {$any: [n2, n3]}}
          - never: {type: remove_member_ok}
            else: Only n1 and n4 have the entry that removes n4. The copy of a removed node must not count. See rule 3.
          - send: {<<: *remove, node: n4}
          - wait: 600ms
      - name: The new majority is enough
        peers: *peers
        do:
          - *lead
          - answer: {dest: n3}
          - {<<: *add_n4, else: "n1, n2 and n4 are a majority of the four new members. See rules 1 and 3."}
          - answer: *n3_and_n4
          - {<<: *remove_n2, send: {<<: *remove, node: n4}, else: "n1 and n2 are a majority of the three new members. See rules 1 and 3."}
      - name: A candidate has an uncommitted change
        peers: *peers
        do:
          - &gets_four {send: &to_n1 {<<: *append, src: n2, dest: n1}, reply: {success: true}}
          - never: {type: append_entries}
            else: The log of n1 names four members, so it needs three of their votes, although that entry is not committed. See rules 1 and 3.
          - &two_votes
            - *votes
            - answer: *n3_and_n4
            - {expect: {type: request_vote, dest: n4}, else: A candidate must ask every member that its log names. See rules 1 and 2.}
            - wait: 300ms
      - name: A change is deleted
        peers: *peers
        do:
          - send: {<<: *to_n1, leader_commit: 2,
                   entries: [*null, *grow, *null, {term: 100, op: {type: members, members: [n1, n2, n3]}}]}
            reply: {success: true}
          - send: {<<: *to_n1, src: n3, term: 200, prev_log_index: 2, prev_log_term: 100, leader_commit: 2, entries: [{term: 200, op: null}]}
            reply: {success: true}
          - never: {type: append_entries}
            else: The entry that removed n4 was deleted, so n1 needs three votes of the four earlier members again. See rule 1.
          - *two_votes
      - name: A node restarts
        peers: *peers
        do:
          - *gets_four
          - restart: [n1]
          - never: {type: append_entries}
            else: After a restart, n1 must find the four members in its log, and needs three of their votes. See rule 1.
          - *two_votes
    hints:
      - In which places does the log change? Which of them can add or delete a configuration?
      - Search the log backwards after every append_entries, after the leader appends a change, and at the start.

  - title: Start a change only when it is safe
    points: 2
    needs_previous: true
    script:
      - name: A second change
        peers: *peers
        do:
          - *lead
          - &none_store {answer: {type: append_entries}}
          - send: *add
          - send: {src: c3, dest: n1, type: write, key: 1, value: $seed}
          - &overlap
            send: {<<: *add, src: c2, node: n5}
            reply: {code: 11}
            within: 500ms
            else: The change that adds n4 is not committed, so a leader must refuse a second change. See rule 5.
          - never: {entries: {$has: {op: {members: {$has: n5}}}}}
            else: Error 11 says that the change will never take effect, so it must not be in the log.
          - *all_store
          - {expect: {dest: c1, type: add_member_ok}, else: A leader must finish a change once the members answer.}
          - {expect: {dest: c3, type: write_ok}, else: A leader must go on serving during a change. See rule 6.}
      - name: A new leader has committed nothing
        peers: *peers
        do:
          - {send: {<<: *to_n1, leader_commit: 2}, reply: {success: true}}
          - [*votes, *elected]
          - &too_early
            <<: *overlap
            send: {<<: *remove, src: c2, node: n2}
            else: A new leader must refuse a change until it has committed an entry of its own term. An earlier leader
              may have begun another change that n1 has never seen. See rule 5, and "Why a new leader must wait".
          - &finish
            - *all_store
            - {<<: *remove_n2, retry: {code: 11}, else: "Once its null entry is committed, a leader must accept a change."}
      - name: A leader is elected again
        peers: *peers
        do:
          - [*lead, *none_store]
          - {send: {<<: *to_n1, leader_commit: 0, entries: []}, reply: {success: true}}
          - {<<: *elected, expect: {type: append_entries, term: {$above: 100}}}
          - {<<: *too_early, else: "A leader must commit an entry in each of its terms before it starts a change. See rule 5."}
          - *finish
      - name: A node is added again in a later term
        peers: *peers
        do:
          - [*lead, *none_store, {expect: {type: append_entries, term: $old}}]
          - {answer: {dest: n4, type: append_entries, term: $t}, with: *stored}
          - [{send: *add}, {send: &write {src: c3, dest: n1, type: write, key: 1, value: 1}}, {send: *write}, {send: *write}]
          - wait: 500ms
          - {send: {<<: *to_n1, prev_log_index: 1, prev_log_term: $old, leader_commit: 1, entries: [*null]}, reply: {success: true}}
          - *all_store
          - {<<: *ready, expect: {type: append_entries, term: {$above: 100}, leader_commit: {$above: 2}}}
          - [*none_store, {answer: {dest: n2, type: append_entries, term: $t}, with: *stored}]
          - never: {dest: c2, type: add_member_ok}
            else: Only n1 and n2 have this change. What n4 stored in an earlier term was deleted, so a new leader must forget
              the matchIndex of every node, also of one that is not a member yet.
          - [{send: {<<: *add, src: c2}}, {wait: 500ms}]
    hints:
      - Two majorities overlap if their configurations differ by one node. How could two leaders get further apart than that?
      - Compare the commit index with the index of the last configuration. Then look at the term of the entry at the commit index.

  - title: Leave the cluster
    points: 2
    needs_previous: true
    script:
      - name: A leader removes itself without a majority
        peers: *peers
        do:
          - *lead
          - answer: {dest: n3}
          - never: {type: remove_member_ok}
            else: Of the new members n2 and n3, only n2 has this entry. A removed leader must not count itself. See rule 3.
          - send: &leave {<<: *remove, node: n1}
          - expect: {dest: n3, type: append_entries}
            count: 6
            else: A removed leader must go on leading until the change is committed. See rule 7.
      - name: A leader removes itself
        peers: *peers
        do:
          - *lead
          - {send: *leave, reply: {type: remove_member_ok}, else: A leader must commit its own removal and reply. See rule 7.}
          - &retired
            - wait: 400ms
            - never: {type: append_entries}
              else: A leader must step down once its removal is committed. See rule 7.
            - never: {type: request_vote}
              else: A node that knows its removal to be committed must not start an election. See rule 8.
            - wait: 1200ms
      - name: A removed candidate has one vote
        peers: *peers
        do:
          - &gets_removed
            send: {<<: *to_n1, entries: [*null, {term: 100, op: {type: members, members: [n2, n3]}}]}
            reply: {success: true}
          - [*votes, {answer: {dest: n3}}]
          - never: {type: append_entries}
            else: Of the members n2 and n3, only n2 has voted. A removed candidate must not count its own vote. See rule 3.
          - &campaigns
            expect: {type: request_vote}
            else: A node whose removal is not committed must still start elections. See rule 8.
          - wait: 300ms
      - name: A removed candidate finishes the change
        peers: *peers
        do:
          - [*gets_removed, *votes, *campaigns]
          - {<<: *elected, else: A candidate with the votes of all members must lead.}
          - [*all_store, {wait: 1s}, *retired]
      - name: A removed node disturbs a leader
        peers: *peers
        do:
          - [*lead, *remove_n2, {wait: 600ms}]
          - never: {term: {$above: 99}}
            else: A leader must ignore the request_vote of a node that is not a member, and keep its term. See rule 9.
          - send: {<<: *vote, src: n2, dest: n1}
          - {expect: {dest: n3, type: append_entries}, count: 3, else: A leader must ignore a candidate that is not a member. See rule 9.}
      - name: A removed node disturbs a follower
        peers: *peers
        do:
          - *gets_four
          - send: {<<: *vote, dest: n1, term: 200, last_log_term: 150}
          - {<<: *gets_four, else: "A follower that has just heard its leader must ignore a candidate that is not a member, and keep its term. See rule 9."}
          - wait: 700ms
          - send: {<<: *vote, dest: n1, term: 300, last_log_term: 150}
            reply: {vote_granted: true}
            else: After 500 ms without a leader, a node must vote for a candidate that it does not know as a member. See rule 10.
      - name: Five of your nodes replace two members
        nodes: [n1, n2, n3, n4, n5]
        do:
          - {expect: {type: append_entries, src: $first, term: $first_term, leader_commit: {$above: 0}}, count: 4, within: 15s}
          - {send: {src: c2, dest: $first, type: write, key: 1, value: $seed}, reply: {type: write_ok}}
          - {<<: *add_n4, send: {<<: *add, dest: $first}}
          - {<<: *add_n4, send: {<<: *add, dest: $first, node: n5}}
          - {<<: *remove_n2, send: {<<: *remove, dest: $first, node: $first}}
          - expect: {type: append_entries, src: $second, term: {$is: $second_term, $above: $first_term}}
            count: 12
            within: 15s
            else: The remaining members must elect a leader.
          - {<<: *remove_n2, send: {<<: *remove, dest: $second, node: $second}, retry: {code: 11}}
          - expect: {type: append_entries, src: $third, term: {$above: $second_term}}
            count: 40
            within: 15s
            else: The remaining members must elect a leader.
          - partition: [$first, $second, $third]
          - restart: [n1, n2, n3, n4, n5]
          - expect: {type: append_entries, src: {$is: $fourth, $not: {$any: [$first, $second, $third]}}, term: $fourth_term}
            count: 8
            within: 15s
            else: Two of the three members can reach each other, so they must elect a leader.
          - send: {src: c3, dest: $fourth, type: read, key: 1}
            reply: {value: $seed}
            retry: {code: 11}
            else: The new members must have the write that the first members committed.
    hints:
      - Which of your counts start at 1, for the node itself? Who tells a removed follower that it was removed?
      - Count over the list of members, and nothing else. Check rule 9 before you look at the term of a request_vote.

  - title: Stay linearizable while the members change
    points: 2
    needs_previous: true
    seconds: 600
    search: {plan: search.yaml, steps: 10000, varied_steps: 120000, real_time: faults.yaml}
    hints:
      - A reply can come from a node that has been removed since. Does it count, or crash the leader?
      - Does a node that is added again keep a matchIndex from an earlier term? Does a node that becomes a member have an election timer?
