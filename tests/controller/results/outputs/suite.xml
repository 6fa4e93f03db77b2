<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal check" tests="2" failures="0" errors="0" time="0.020">
  <testsuite name="ordeal check" tests="2" failures="0" errors="0" time="0.020">
    <testcase classname="ordeal.check" name="store/suite/latest" time="0.020">
      <system-out>availability: valid - 32 of 44 operations were ok; the longest gap between successes was 0.560 s
test-command: valid - `test` passed 5 times, also in the end. It failed 1 time during faults
assertions: valid - nothing was broken among 1 assertion
not checked: the final state of each node, because this workload has no final reads
not checked: durability, because a kill keeps unsynced writes. The fault power drops them
</system-out>
    </testcase>
    <testcase classname="ordeal.check.rounds" name="store/suite/latest: round 1, kill n1" time="0.000">
      <system-out>round: 1
fault: kill n1
served: 0%
recovered in: 0.3 s
data: not checked
exits: -
result: passed
</system-out>
    </testcase>
  </testsuite>
</testsuites>
