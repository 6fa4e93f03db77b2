version: 1
title: Search and shrink
steps:
  - title: Predict how many runs find the bug
    predict:
      answer: prediction
      choices: [all, most, few]
      outcome: Only a few seeds find R19. One valid run says little, so testers run thousands.

  - title: Find a failure and shrink it
    points: 3
    separates: {plan: small.yaml, shrunk_from: search.yaml, plant: R19, seeds: own, faults_max: 2, operations_max: 3}
    hints:
      - The command under Make writes small.yaml. Did you run it in the lesson's folder?
      - If the result is too large, start the range after the seed that failed, and shrink the next failure.
    advice:
      - name: not-shrunk
        problem: too-many-faults
        say: Hand in the plan that --shrink wrote. If it is still too large, shrink another seed.
      - name: another-plan
        problem: foreign
        say: This time your own search must find the bug. Run the command under Make, with its seeds and the lesson's search.yaml.
      - name: cut-too-much
        problem: missed
        say: A smaller plan is of use only if it still fails. Did you change its seed, or remove something that it needs?

  - title: Tell the story
    points: 2
    answers:
      expect: {story: [D B C A, DBCA, D-B-C-A, D - B - C - A, D > B > C > A, D < B < C < A, D then B then C then A], bug: C, symptom: A}
    hints:
      - What makes the leader answer at all, if no majority has the write? Which of the events does a client see?
      - "`ordeal list bugs` describes R19. A history holds only requests and answers, and an `ok` alone contradicts nothing."
    advice:
      - name: ok-first
        answer: story
        is: D C B A
        say: While it leads, even this node waits for a majority. What ends its wait?
      - name: blames-step-down
        answer: bug
        is: B
        say: Raft lets a leader step down at any time. Which event tells somebody a thing that is not true?
      - name: blames-read
        answer: bug
        is: A
        say: The read reports the cluster's state truthfully. Who said something untrue?
