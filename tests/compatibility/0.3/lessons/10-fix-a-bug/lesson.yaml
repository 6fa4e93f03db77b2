version: 1
title: Fix a bug
steps:
  - title: Predict the run without faults
    predict:
      answer: prediction
      choices: ["yes", "no"]
      outcome: Without faults, every copy arrives before the write is acknowledged, so one client sees nothing wrong.

  - title: Make the original server fail
    points: 2
    runs: {plan: plan.yaml, may_change: [faults, time_limit], is: invalid, runs: 3, faults_min: 1}
    hints:
      - What does n1 tell the client when a copy does not arrive? What does the node that missed it answer afterwards?
      - You need a node that clients can reach and n1 cannot. Name it as the `target`, since shelf has no leader to find.
    advice:
      - name: more-clients
        problem: changed
        shows: load
        say: More clients may find a race by luck. Find a fault that lets one client see the bug.
      - name: harmless-fault
        problem: missed
        say: During your fault, does n1 acknowledge writes while another node answers reads without them?

  - title: Repair the server
    points: 4
    runs: {plan: exam.yaml, files: [server.py], is: valid, runs: 3, ok_min: {read: 5, write: 2}}
    hints:
      - Can n3 tell "nothing was written" from "I missed a write"? Which node always knows?
      - Use `ask` for reads too. Do not hold `lock` while you wait for n1, because n1 may be waiting for you.
    advice:
      - name: still-stale
        problem: invalid
        say: Some node still answers from a copy that may be old. What does each follower do when it cannot reach n1?
      - name: answers-too-little
        problem: too-few-ok
        say: A store that never answers is never wrong. Yours must serve while the network is whole.
