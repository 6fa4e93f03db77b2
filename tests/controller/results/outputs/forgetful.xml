<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="ordeal check" tests="2" failures="2" errors="0" time="0.025">
  <testsuite name="ordeal check" tests="2" failures="2" errors="0" time="0.025">
    <testcase classname="ordeal.check" name="store/forgetful/latest" time="0.025">
      <failure type="invalid" message="Lost write of s2 at 2.19 s: the write of 4 was acknowledged by n1 at 0.47 s, 1.21 s before a fault (kill n1). It is missing from the read at 2.19 s and from all later reads. In total, 22 writes were lost.">set-full-linearizable: invalid - key &quot;s2&quot;: p1 at 2.188 s did not read 4, which had been in the set for 1.720 s, and no later read returned it (lost)
  key &quot;s2&quot;: these operations contradict each other:
    [150] p1 at 2.188 s did not read 4, which had been in the set for 1.720 s, and no later read returned it
    [14] p2 at 0.460 s added it
    [106] p1 at 1.246 s was the last to read it
  key &quot;s2&quot;: p1 at 2.188 s did not read 6, which had been in the set for 1.678 s, and no later read returned it (lost):
    [150] p1 at 2.188 s did not read 6, which had been in the set for 1.678 s, and no later read returned it
    [26] p2 at 0.501 s added it
    [106] p1 at 1.246 s was the last to read it
  key &quot;s2&quot;: p1 at 2.188 s did not read 10, which had been in the set for 1.561 s, and no later read returned it (lost):
    [150] p1 at 2.188 s did not read 10, which had been in the set for 1.561 s, and no later read returned it
    [66] p2 at 0.616 s added it
    [106] p1 at 1.246 s was the last to read it
  key &quot;s2&quot;: p1 at 2.188 s did not read 11, which had been in the set for 1.546 s, and no later read returned it (lost):
    [150] p1 at 2.188 s did not read 11, which had been in the set for 1.546 s, and no later read returned it
    [68] p2 at 0.627 s added it
    [106] p1 at 1.246 s was the last to read it
  key &quot;s2&quot;: p1 at 2.188 s did not read 14, which had been in the set for 1.469 s, and no later read returned it (lost):
    [150] p1 at 2.188 s did not read 14, which had been in the set for 1.469 s, and no later read returned it
    [80] p0 at 0.707 s added it
    [106] p1 at 1.246 s was the last to read it
  acknowledged writes that were lost: 22 of 30 (73.3%)
    n1 lacks 22 of 30 (73.3%): 1 in &quot;s1&quot;, 2 in &quot;s1&quot;, 3 in &quot;s1&quot;, 5 in &quot;s1&quot;, 12 in &quot;s1&quot; and 17 more
availability: valid - 79% of the load&#39;s operations were ok; the longest gap between successes was 0.432 s
not checked: durability, because a kill keeps unsynced writes. The fault power drops them
</failure>
    </testcase>
    <testcase classname="ordeal.check.rounds" name="store/forgetful/latest: round 1, kill n1" time="0.000">
      <failure type="failed" message="the data or an answer was wrong (lost)">round: 1
fault: kill n1
served: 0%
recovered in: 0.2 s
data: lost write: 22
exits: -
result: failed
</failure>
    </testcase>
  </testsuite>
</testsuites>
