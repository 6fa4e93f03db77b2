version: 1
title: A client
steps:
  - title: Predict which fault misleads the client
    predict:
      answer: prediction
      choices: [pause, kill, neither]
      outcome: >-
        The pause misleads the client. The kernel queues requests for a paused server, which executes them after their
        clients have given up. A dead server refuses connections, so a kill rarely leaves an outcome in doubt.

  - title: Report each outcome truthfully
    points: 4
    runs:
      plan: plan.yaml
      files: [client.py]
      set: {network: resets}
      is: valid
      runs: 3
      ok_min: {read: 5, write: 3}
      fail_min: {write: 1}
    hints:
      - After which errors can you be sure that the server never got the request?
      - Catch ConnectionRefusedError apart from all other errors. Only one of the two groups is a `fail`.
    advice:
      - name: timeout-fails
        problem: invalid
        shows: dirty read
        say: A read saw a write that your client had ruled out. How did it know?
      - name: fails-after-it-was-read
        problem: invalid
        shows: linearizability violation
        say: A read saw a write that your client had ruled out. How did it know?
      - name: invented-answer
        problem: invalid
        say: This server is correct. Does your client ever report `ok` without an answer from it, or send a write twice?
      - name: all-unknown
        problem: too-few-fail
        say: Each needless `info` is an excuse for a broken server. Which error proves that the request was never sent?
      - name: no-read
        problem: no-run
        say: Does `perform` handle a read yet? Does `python3 client.py < /dev/null` run without an error?

  - title: Catch the server that forgets
    needs_previous: true
    runs: {plan: plan.yaml, files: [client.py], set: {disk: forgets}, is: invalid, runs: 3}
    hints:
      - Does each read ask the server, and report exactly what it answered, also when that is null?
