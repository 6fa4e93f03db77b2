version: 1
title: Unknown outcomes
steps:
  - title: Predict the verdict
    predict:
      answer: prediction
      choices: [valid, invalid]
      outcome: The correct store was called invalid. A write that timed out took effect, although the history said `fail`.

  - title: Label the five errors
    points: 4
    verdict:
      labels:
        connection refused: connection_refused
        timed out: timed_out
        connection reset: connection_reset
        not leader: not_leader
        leadership lost: leadership_lost
      expect:
        - {history: correct.jsonl, model: register, is: valid}
        - {history: broken-1.jsonl, model: register, is: invalid}
        - {history: broken-2.jsonl, model: register, is: invalid}
    hints:
      - After which errors can the write be in some node's log?
      - In correct.jsonl, a read follows each error. Which errors are followed by the new value at least once?
    advice:
      - name: timeout-fails
        answer: timed_out
        is: fail
        say: A client that stops waiting does not stop the server. What if only the answer was slow?
      - name: reset-fails
        answer: connection_reset
        is: fail
        say: A connection can break at any moment. What may the server have done just before?
      - name: uncommitted-fails
        answer: leadership_lost
        is: fail
        say: What does a new Raft leader do with uncommitted entries that are in its own log?
      - name: all-unknown
        problem: valid
        say: The checker used one of your labels as an excuse. Which errors prove that no node accepted the write?
