<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal check" tests="1" failures="0" errors="0" time="0.017">
  <testsuite name="ordeal check" tests="1" failures="0" errors="0" time="0.017">
    <testcase classname="ordeal.check" name="store/failing-calls/latest" time="0.017">
      <system-out>set-full-linearizable: valid - 25 elements, none lost
availability: valid - 44 of 53 operations were ok; the longest gap between successes was 1.273086s
not checked: whether 1 of the elements stayed in the set, because no read began after they were added
</system-out>
    </testcase>
  </testsuite>
</testsuites>
