version: 1
title: Guarantees
samples:
  - {name: lock, plan: lock.yaml, violation: lost update}
  - {name: raft, plan: raft.yaml, satisfies: register}
  - {name: crdt, plan: crdt.yaml, violates: sequential, satisfies: causal}
steps:
  - title: Predict the lock
    predict:
      answer: prediction_lock
      choices: ["yes", "no"]
      outcome: The lock servers never see the write, so a correct lock lost an update. A longer `ttl` only needs a longer pause.

  - title: Predict the CRDT store
    predict:
      answer: prediction_crdt
      choices: ["yes", "no"]
      outcome: The CRDT store was not linearizable, and does not claim to be. In exchange, it answered on both sides.

  - title: Name the late write
    points: 2
    answers:
      expect: {late_write: "{{lock.argument}}"}
    hints:
      - Which update stays open for the whole pause?
      - Two updates read the same value. Look at the one that completes just as the pause stops.
    advice:
      - name: overwritten
        answer: late_write
        is: "{{lock.overlapping}}"
        say: That writer held a valid lock. Whose lock had expired?

  - title: Name each store's guarantee
    points: 2
    answers:
      choices: [register, linearizable, linearisable, sequential, causal]
      expect: {raft: [register, linearizable, linearisable], crdt: causal}
    hints:
      - Run the three commands on each history. Which is the first to say `valid`?
    advice:
      - name: not-strongest
        answer: raft
        is: causal
        say: A history can satisfy several models. Did you try the stronger ones?

  - title: Protect the resource
    holds: {plan: lock.yaml, may_change: [lock.fencing], seeds: 10}
    hints:
      - The paused client cannot know that it is late. Who else could know?
    advice:
      - name: longer-lease
        problem: changed
        shows: lock.ttl
        say: A longer lease survives this pause. What about a longer pause?
