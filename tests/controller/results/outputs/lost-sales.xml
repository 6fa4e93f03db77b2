<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal check" tests="3" failures="2" errors="0" time="0.035">
  <testsuite name="ordeal check" tests="3" failures="2" errors="0" time="0.035">
    <testcase classname="ordeal.check" name="store/lost-sales/latest" time="0.035">
      <failure type="invalid" message="Lost write at 0.49 s: the write of mkkrtsz0000001 was acknowledged, and left 0 in the output of `read`. Each write should leave 1 in the output of `read`. It went wrong with kill n1. Of 72 writes, 51 are lost.">footprints: invalid - of 72 writes, 51 are lost
  this operation is impossible:
    [0] it left 0 in the output of `read`
  the write of mkkrtsz0000002 was acknowledged, and left 0 in the output of `read`. Each write should leave 1 in the output of `read`. It went wrong with kill n1 (lost):
    [2] it left 0 in the output of `read`
  the write of mkkrtsz0000003 was acknowledged, and left 0 in the output of `read`. Each write should leave 1 in the output of `read`. It went wrong with kill n1 (lost):
    [4] it left 0 in the output of `read`
  the write of mkkrtsz0000004 was acknowledged, and left 0 in the output of `read`. Each write should leave 1 in the output of `read`. It went wrong with kill n1 (lost):
    [6] it left 0 in the output of `read`
  the write of mkkrtsz0000005 was acknowledged, and left 0 in the output of `read`. Each write should leave 1 in the output of `read`. It went wrong with kill n1 (lost):
    [8] it left 0 in the output of `read`
assertions: invalid - n1 broke &quot;no sale is discarded&quot; in round 2 (kill n1)
availability: valid - 85% of the load&#39;s operations were ok; the longest gap between successes was 0.882 s
not checked: durability, because a kill keeps unsynced writes. The fault power drops them
</failure>
    </testcase>
    <testcase classname="ordeal.check.rounds" name="store/lost-sales/latest: round 1, pause n1" time="0.000">
      <system-out>round: 1
fault: pause n1
served: 0%
recovered in: 0.0 s
data: not checked
exits: -
result: passed
</system-out>
    </testcase>
    <testcase classname="ordeal.check.rounds" name="store/lost-sales/latest: round 2, kill n1" time="0.000">
      <failure type="failed" message="the data or an answer was wrong (lost)">round: 2
fault: kill n1
served: 0%
recovered in: 0.5 s
data: lost write: 51, broken assertion: at least 1
exits: -
result: failed
</failure>
    </testcase>
  </testsuite>
</testsuites>
