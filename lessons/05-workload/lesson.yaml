version: 1
title: A workload
steps:
  - title: Predict whether the script finds the bug
    predict:
      answer: prediction
      choices: ["yes", "no"]
      outcome: >-
        The first script missed R19. Its write had committed long before n1 stepped down.

        K1 needs more than a transaction. The store must refuse a later step, as it does when a transfer would overdraw an account.

        To see half of a saga, run: ordeal claims run steps-need-undoing

  - title: Expose R19 with at most three operations
    points: 3
    separates: {plan: script.yaml, may_change: [workload], plant: R19, seeds: 20, found_min: 18, operations_max: 3}
    hints:
      - When does n1 still accept a write that it can no longer commit?
      - Look at the second column of the picture. Send a write there, from the client of n1, and do not overwrite it.
    advice:
      - name: wrong-moment
        problem: missed
        shows: "client: 0, f: write"
        say: Your write goes to the right node. What is n1 doing when it arrives? Does a later write hide the loss?
      - name: wrong-node
        problem: missed
        say: Only the leader that steps down tells the lie. Does any write of yours reach its log?
      - name: unreliable
        problem: rare
        say: The moments in the picture vary with the seed. Move away from the edge of the window.

  - title: Choose a workload that sees K1
    points: 2
    separates: {plan: choice.yaml, may_change: [workload], plant: K1, seeds: 20, found_min: 18}
    hints:
      - K1 needs a transaction of several steps, of which a later one is refused. When would a store refuse a step?
      - In `ordeal list workloads`, look for an operation that changes two things and can fail.
    advice:
      - name: single-step
        problem: missed
        shows: "name: register"
        say: Each operation of this workload has one step. There is no halfway.
      - name: never-refused
        problem: missed
        say: Does the store ever refuse one of these operations after it has changed something?
