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
      - name: forgets
        problem: invalid
        shows: kill
        say: All nodes were killed just before. What does n1 know when it starts again?
      - name: wrong-without-faults
        problem: invalid
        shows: before faults
        say: No fault had begun yet. Can two nodes give different answers while a write is on its way?
      - name: slow-copy
        problem: invalid
        shows: packets
        say: No message was lost, but those to n3 were slow. Can two nodes give different answers while a write is on its way?
      - name: never-catches-up
        problem: invalid
        shows: after partition
        say: The network was whole again. Does a follower that can reach n1 have every write?
      - name: only-refuses-writes
        problem: invalid
        shows: partition without writes
        say: A write without an `ok` still counts once a read has seen it. Which nodes show it, and which do not?
      - name: still-stale
        problem: invalid
        say: Some node still answers from a copy that may be old. What does each follower do when it cannot reach n1?
      - name: answers-too-little
        problem: too-few-ok
        say: A store that never answers is never wrong. Yours must serve while the network is whole.
      - name: does-not-serve
        problem: vacuous
        say: Too few requests were answered. Look for an exception in the nodes' logs, or for two nodes that wait for each other.
      - name: does-not-start
        problem: no-run
        say: Run the exam yourself, and read the nodes' logs in ../store/latest/nodes.
