<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal check" tests="1" failures="0" errors="1" time="0.047">
  <testsuite name="ordeal check" tests="1" failures="0" errors="1" time="0.047">
    <testcase classname="ordeal.check" name="store/vacuous/latest" time="0.047">
      <error type="vacuous" message="none of 15 read operations succeeded">linearizable: valid - 76 operations on 10 keys: each key has an order that explains every response
availability: valid - 50 of 76 operations were ok; the longest gap between successes was 1.207889s
</error>
    </testcase>
  </testsuite>
</testsuites>
