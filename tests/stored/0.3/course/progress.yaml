# Written by `ordeal learn`. Grading ignores it.
lessons: ""
current: 4
started:
  - {lesson: 1, steps_passed: 5, hints_shown: 0}
  - {lesson: 2, steps_passed: 1, hints_shown: 1}
  - {lesson: 4, steps_passed: 3, hints_shown: 0}
