version: 1
title: Histories
steps:
  - title: Predict the verdict on A
    predict:
      answer: prediction
      choices: ["yes", "no"]
      outcome: A is valid. The write can take effect at any instant in its bar, also after the read.

  - title: Judge B to F
    points: 3
    answers:
      choices: [valid, invalid]
      expect: {b: invalid, c: valid, d: invalid, e: invalid, f: valid}
    hints:
      - Start with the reads. Which write must come last before each one? Once a read has seen a write, can its mark come later?
      - "`ordeal check d.jsonl --verbose` judges history D and explains its verdict. The others have files too."
    advice:
      - name: overlap-excuses-all
        answer: d
        is: valid
        say: Even a slow write takes effect at one instant. Did you give each bar exactly one mark?
      - name: first-come
        answer: c
        is: invalid
        say: Must the write that began first also take effect first?

  - title: Order C
    order: {answer: order_c, history: c.jsonl}
    hints:
      - Which write must be the last one before the read?
    advice:
      - name: by-start
        answer: order_c
        is: p1 p2 p3
        say: That is the order of the requests. Order the marks instead.

  - title: Order F
    order: {answer: order_f, history: f.jsonl}
    hints:
      - Three bars do not overlap each other. Put those in order first. Where does the long one fit?

  - title: Write a history that is sequential but not linearizable
    points: 2
    verdict:
      differs_from: [b.jsonl, d.jsonl, e.jsonl]
      expect:
        - {history: mine.jsonl, model: sequential, is: valid}
        - {history: mine.jsonl, model: register, is: invalid}
    hints:
      - Which reads does linearizability forbid only because of the time at which they began?
      - Two operations are enough. Change `process` on both lines of an operation. Write nil as null.
    advice:
      - name: own-write
        problem: invalid
        say: Sequential consistency still keeps each process's own order, and each value read must have been written.
      - name: still-linearizable
        problem: valid
        say: Marks can still be placed. You need a read that is out of date, with no overlap to excuse it.
      - name: given-history
        problem: copied
        say: Other numbers do not make another history. Can you do it with fewer operations?
