version: 1
title: Proving nothing
steps:
  - title: Predict whether the plan finds the bug
    predict:
      answer: prediction
      choices: ["yes", "no"]
      outcome: The first plan missed R22 at any rate. One node of four is less than half, so the bug never came into play.

  - title: Make the run count
    holds: {plan: plan.yaml, may_change: [load, faults, time_limit], seeds: 5}
    hints:
      - How many operations can this load send in 6 seconds? How many does `expect` ask for?
      - Look at `rate`. Leave room, since many operations fail during a fault.
    advice:
      - name: lower-bar
        problem: changed
        shows: expect
        say: Expecting less hides the warning. The test would be as weak as before.

  - title: Expose R22
    points: 3
    separates: {plan: plan.yaml, may_change: [load, faults, time_limit], plant: R22, seeds: 20, found_min: 18}
    hints:
      - With R22, how many of the four nodes can elect a leader and commit? How many such groups can exist at once?
      - Use the shape `halves`. Count the nodes on each side, and give them time to elect a leader and take writes.
    advice:
      - name: one-against-three
        problem: missed
        shows: isolate-one
        say: How many nodes are on each side of your partition? On which side does R22 change anything?
      - name: too-short
        problem: missed
        shows: halves
        say: Do both sides get a leader? Check their sizes, and compare the fault's length with the election timeout.
      - name: unreliable
        problem: rare
        say: The bug shows only with luck. Give it more time or more operations.
      - name: starved
        problem: vacuous
        say: A correct cluster may serve nobody during your fault. Send more operations outside it.
