# Written by `ordeal learn`. Grading ignores it.
lessons: ""
current: 11
started:
  - {lesson: 11, steps_passed: 3, hints_shown: 0}
