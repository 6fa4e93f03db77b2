version: 1
title: A stale read
samples:
  - {name: run, plan: plan.yaml, violation: stale read}
steps:
  - title: Predict what happens to writes
    predict:
      answer: prediction
      choices: ["yes", "no"]
      outcome: The old leader acknowledged no write, since a write still needs a majority. Only its reads were wrong.

  - title: Find the stale read and the write that it missed
    points: 2
    answers:
      expect: {stale_read: "{{run.index}}", missed_value: "{{run.missed}}"}
    hints:
      - Which read was answered last before `stop-partition`? What had been written to its key by then?
      - "`ordeal check run.jsonl` explains the violation. Numbers in square brackets are indices."
    advice:
      - name: old-value
        answer: missed_value
        is: "{{run.result}}"
        say: That is what the read returned. What should it have returned?
      - name: process-number
        answer: stale_read
        is: "{{run.process}}"
        say: That is the process that read. `index` is the first number on the line.

  - title: Name the two leaders
    points: 2
    answers:
      expect: {stale_node: "{{run.node}}", new_leader: "{{run.leader}}"}
    hints:
      - Followers pass requests on, so the node that acknowledged a write need not be the leader. Who has the highest term?
      - Look under Leaders in run.html. Task 1 of the lesson has a command that prints this table.
    advice:
      - name: old-leader
        answer: new_leader
        is: "{{run.node}}"
        say: Two nodes called themselves leader at that moment. Could the one that you named reach a majority?
      - name: other-node
        problem: wrong
        say: A node that answers a client may only have passed the request on. Look under Leaders in run.html.

  - title: Minimise the history
    verdict:
      part_of: run
      operations_min: 2
      operations_max: 10
      expect:
        - {history: small.jsonl, model: register, is: invalid}
    hints:
      - Run `ordeal check run.jsonl --minimise small.jsonl` in the lesson's folder.
    advice:
      - name: another-run
        problem: foreign
        say: Every student has a different run. Minimise your own run.jsonl.
      - name: read-without-write
        problem: bad-cut
        say: Any read looks wrong without its write. Keep the stale read, and what shows that its value was old.
