version: 1
title: A checker
samples:
  - {name: good, plan: plan.yaml, satisfies: set-full}
  - {name: bad, plan: plan.yaml, violates: set-full}
steps:
  - title: Predict the verdict
    predict:
      answer: prediction
      choices: ["yes", "no"]
      outcome: Both [1, 4] and [1, 3, 4] are valid. Nobody knows whether 3 was added, so a checker must allow both.

  - title: Agree with set-full
    points: 5
    seconds: 120
    agrees: {command: [python3, checker.py], files: [checker.py], plan: plan.yaml, model: set-full, histories: 40, without: [ordeal]}
    hints:
      - Which `type` is an acknowledgement? Which read must contain them all?
      - Collect the values of one `type` of `add`. Subtract the value of the last read that succeeded.
    advice:
      - name: demands-too-much
        problem: false-alarm
        say: Look up an element that you call lost. What was its client told? Did your read come after that?
      - name: any-read
        problem: missed
        shows: vanishes
        say: One read returned the element. Is it still there in the end?
      - name: only-counts
        problem: missed
        shows: same-size
        say: The last read has enough elements. Are they the right ones?
      - name: demands-too-little
        problem: missed
        say: Run `ordeal check` on that history with `--model set-full`. Was the lost element ever in any read?
      - name: reads-without-value
        problem: no-verdict
        shows: NoneType
        say: Not every line of a read has a list. Which `type` has one?
