version: 1
title: Races in an application
optional: true
steps:
  - title: Predict whether a transaction prevents the race
    predict:
      answer: prediction
      choices: ["yes", "no"]
      outcome: >-
        It does not. At PostgreSQL's default level, read committed, neither transaction sees the other's row before
        its commit, and nothing makes one of them wait.

  - title: Name the call whose lost reply doubles a payment
    answers: {expect: {call: COMMIT}, choices: [INSERT, UPDATE, COMMIT]}
    hints:
      - Which round of `top-up` fails? After which calls does a broken connection undo the work?

  - title: Give each login one user
    points: 3
    runs: {plan: sign-up.yaml, files: [wallet.py], is: valid, runs: 1}
    hints:
      - The two requests run in two processes. What do those share?
      - A query cannot lock a row that does not exist yet. A unique index can refuse the second one.

  - title: Credit each payment once
    points: 3
    runs: {plan: top-up.yaml, files: [wallet.py], set: {references: unique}, is: valid, runs: 1}
    hints:
      - After a lost reply to COMMIT, the code cannot know whether the transaction took effect. What can the next attempt look up?
      - Make the reference unique, and change the balance only if the insert added a row.
